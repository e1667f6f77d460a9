-- Fencepost: leases, fencing tokens and idempotency keys in PostgreSQL.
--
--   psql -f fencepost.sql [your usual connection options]
--
-- Shows how PostgreSQL answers single statements, starting with a fenced upsert.
-- They are demonstrations, not complete procedures. For code to use, see the course's
-- Production recipes, at /in-our-system.
-- It uses only temporary tables and rolls back at the end, so it does not read or
-- change your tables, and you can run it repeatedly.
--
-- One transaction plays both clients, A and B, and expires a lease by moving its
-- deadline into the past. Deadlines use clock_timestamp(), because now() is the time
-- at which the transaction began.

\set ON_ERROR_STOP on
\set QUIET on
\pset pager off

BEGIN;
-- With this search path, CREATE TABLE makes temporary tables, and no name below can
-- resolve to one of yours.
SET LOCAL search_path = pg_temp;

-- Schema and sample data. To experiment, copy this section into an empty database.

-- One row per lease, with its current fencing token and its expiry.
CREATE TABLE IF NOT EXISTS lease (
  name text PRIMARY KEY,
  token bigint NOT NULL DEFAULT 0,
  until timestamptz NOT NULL DEFAULT '-infinity');
INSERT INTO lease (name) VALUES ('orders');
INSERT INTO lease (name) VALUES ('payday');

-- The data that the lessons protect. Each row keeps the token of its last write.
CREATE TABLE IF NOT EXISTS ledger (
  owner text, key text, value bigint,
  token bigint, version bigint,
  PRIMARY KEY (owner, key));
INSERT INTO ledger (owner, key, value, token, version)
  VALUES ('shop', 'balance', 100, 0, 1) ON CONFLICT DO NOTHING;

-- The idempotency key and the arguments of each applied ledger write.
CREATE TABLE done (write_id text PRIMARY KEY, request text NOT NULL);

-- Nightly jobs. The primary keys of runs and payments are idempotency keys.
CREATE TABLE runs (job text, day date, PRIMARY KEY (job, day));
CREATE TABLE accounts (
  id bigint PRIMARY KEY, balance bigint NOT NULL, salary bigint NOT NULL);
INSERT INTO accounts VALUES (1, 0, 30), (2, 0, 30);
CREATE TABLE payments (
  account bigint REFERENCES accounts, day date,
  PRIMARY KEY (account, day));

-- A job queue, and the columns that give each job a lease.
CREATE TABLE jobs (id bigint PRIMARY KEY);
ALTER TABLE jobs
  ADD attempt integer NOT NULL DEFAULT 0,
  ADD until timestamptz, ADD done_at timestamptz, ADD result text;
INSERT INTO jobs (id) VALUES (1);

-- The idempotency key and the arguments of each transfer between accounts.
CREATE TABLE transfers (
  id text PRIMARY KEY, payer bigint, payee bigint,
  amount bigint CHECK (amount > 0));

-- Orders and their transactional outbox.
CREATE TABLE orders (id bigint PRIMARY KEY, state text);
INSERT INTO orders VALUES (1, 'new');
CREATE TABLE outbox (id text PRIMARY KEY, message text);
ALTER TABLE outbox ADD first_sent_at timestamptz, ADD outcome text;

-- End of schema.

SAVEPOINT sample_data;
\set QUIET off
\set ECHO queries

-- psql substitutes a variable as raw text, so text values below include their quotes.

\echo '\n== 1. A token check on each row =='
PREPARE fenced_write AS
INSERT INTO ledger (owner, key, value, token, version) VALUES ($1, $2, $3, $4, 1)
ON CONFLICT (owner, key) DO UPDATE
SET value = excluded.value, token = excluded.token, version = ledger.version + 1
WHERE ledger.token <= excluded.token
RETURNING value, token, version;

\echo '\n[1.1] A writes $100 with token 1.'
EXECUTE fenced_write ('shop', 'balance', 100, 1);

\echo '\n[1.2] B takes over and writes $120 with token 2.'
EXECUTE fenced_write ('shop', 'balance', 120, 2);

\echo '\n[1.3] A sends a stale $95 with token 1. It is fenced: no row is returned.'
EXECUTE fenced_write ('shop', 'balance', 95, 1);

\echo '\n[1.4] The gap: B now holds token 4 but has not written, so A''s stale token 3 passes.'
EXECUTE fenced_write ('shop', 'balance', 115, 3);

\echo '\n[1.5] Without the check, even token 1 overwrites the row.'
PREPARE plain_write AS
INSERT INTO ledger (owner, key, value, token, version) VALUES ($1, $2, $3, $4, 1)
ON CONFLICT (owner, key) DO UPDATE
SET value = excluded.value, token = excluded.token, version = ledger.version + 1
RETURNING value, token, version;
EXECUTE plain_write ('shop', 'balance', 95, 1);

\echo '\n== 2. A lease row and idempotency keys =='
DEALLOCATE fenced_write;
DEALLOCATE plain_write;
ROLLBACK TO sample_data;

\echo '\n[2.1] The balance is $100 again. A acquires the lease and gets token 1.'
UPDATE lease SET token = token + 1,
  until = clock_timestamp() + interval '1 minute'
WHERE name = 'orders'
  AND until < clock_timestamp()
RETURNING token;

\echo '\n[2.2] B cannot acquire the lease while A holds it.'
UPDATE lease SET token = token + 1,
  until = clock_timestamp() + interval '1 minute'
WHERE name = 'orders'
  AND until < clock_timestamp()
RETURNING token;

\echo '\n[2.3] A writes $120 with idempotency key w1.'
\set mine 1
\set write_id '''w1'''
\set request '''deposit 20'''
\set balance 120
WITH me AS (
  SELECT 1 FROM lease
  WHERE name = 'orders'
    AND token = :mine FOR SHARE
), new AS (
  INSERT INTO done
  SELECT :write_id, :request FROM me
  ON CONFLICT DO NOTHING RETURNING 1
)
UPDATE ledger SET value = :balance,
  token = :mine, version = version + 1
FROM new
WHERE owner = 'shop' AND key = 'balance';

\echo '\n[2.4] The response is lost, so A retries. No row changes.'
WITH me AS (
  SELECT 1 FROM lease
  WHERE name = 'orders'
    AND token = :mine FOR SHARE
), new AS (
  INSERT INTO done
  SELECT :write_id, :request FROM me
  ON CONFLICT DO NOTHING RETURNING 1
)
UPDATE ledger SET value = :balance,
  token = :mine, version = version + 1
FROM new
WHERE owner = 'shop' AND key = 'balance';

\echo '\n[2.5] The key is stored with A''s request, so the retry was a duplicate.'
SELECT request FROM done
WHERE write_id = :write_id FOR SHARE;

\echo '\n[2.6] A renews its lease.'
UPDATE lease
SET until = clock_timestamp() + interval '1 minute'
WHERE name = 'orders'
  AND token = :mine
  AND until > clock_timestamp();

\echo '\n[2.7] A pauses, and its lease expires.'
UPDATE lease SET until = clock_timestamp() - interval '1 second' WHERE name = 'orders';

\echo '\n[2.8] B acquires the lease and gets token 2.'
UPDATE lease SET token = token + 1,
  until = clock_timestamp() + interval '1 minute'
WHERE name = 'orders'
  AND until < clock_timestamp()
RETURNING token;

\echo '\n[2.9] A resumes and sends $115. No row changes, even though B has not written yet.'
\set write_id '''w2'''
\set request '''withdraw 5'''
\set balance 115
WITH me AS (
  SELECT 1 FROM lease
  WHERE name = 'orders'
    AND token = :mine FOR SHARE
), new AS (
  INSERT INTO done
  SELECT :write_id, :request FROM me
  ON CONFLICT DO NOTHING RETURNING 1
)
UPDATE ledger SET value = :balance,
  token = :mine, version = version + 1
FROM new
WHERE owner = 'shop' AND key = 'balance';

\echo '\n[2.10] The key is not stored, so A knows that it was fenced.'
SELECT request FROM done
WHERE write_id = :write_id FOR SHARE;

\echo '\n[2.11] A cannot renew either.'
UPDATE lease
SET until = clock_timestamp() + interval '1 minute'
WHERE name = 'orders'
  AND token = :mine
  AND until > clock_timestamp();

\echo '\n[2.12] B writes $140 with token 2.'
\set mine 2
\set write_id '''w3'''
\set request '''deposit 20'''
\set balance 140
WITH me AS (
  SELECT 1 FROM lease
  WHERE name = 'orders'
    AND token = :mine FOR SHARE
), new AS (
  INSERT INTO done
  SELECT :write_id, :request FROM me
  ON CONFLICT DO NOTHING RETURNING 1
)
UPDATE ledger SET value = :balance,
  token = :mine, version = version + 1
FROM new
WHERE owner = 'shop' AND key = 'balance';

\echo '\n[2.13] The ledger holds B''s write.'
SELECT value, token FROM ledger;

\echo '\n[2.14] B releases the lease.'
UPDATE lease SET until = '-infinity'
WHERE name = 'orders' AND token = :mine;

\echo '\n[2.15] The holder of a Redis lock takes its token from the fence.'
UPDATE lease SET token = token + 1 WHERE name = 'orders' RETURNING token;

\echo '\n== 3. Claiming with a token from another service =='

\echo '\n[3.1] B claims with token 34.'
\set mine 34
UPDATE lease SET token = :mine
WHERE name = 'orders'
  AND token <= :mine;

\echo '\n[3.2] A''s claim with the older token 33 is rejected.'
\set mine 33
UPDATE lease SET token = :mine
WHERE name = 'orders'
  AND token <= :mine;

\echo '\n== 4. A short nightly job =='

\echo '\n[4.1] A inserts the row for this date, so A owns the run.'
\set day '''2026-12-21'''
INSERT INTO runs (job, day) VALUES ('payday', :day)
ON CONFLICT (job, day) DO NOTHING;

\echo '\n[4.2] B inserts no row.'
INSERT INTO runs (job, day) VALUES ('payday', :day)
ON CONFLICT (job, day) DO NOTHING;

\echo '\n[4.3] B finds the run, and skips it.'
SELECT 1 FROM runs WHERE job = 'payday' AND day = :day FOR SHARE;

\echo '\n== 5. A long payroll job =='

\echo '\n[5.1] A acquires the lease and gets token 1.'
UPDATE lease SET token = token + 1, until = clock_timestamp() + interval '1 minute'
WHERE name = 'payday' AND until < clock_timestamp()
RETURNING token;

\echo '\n[5.2] A pays $30 into account 1.'
\set mine 1
\set account 1
\set day '''2026-12-22'''
WITH me AS (
  SELECT 1 FROM lease WHERE name = 'payday' AND token = :mine FOR SHARE
), new AS (
  INSERT INTO payments (account, day) SELECT :account, :day FROM me
  ON CONFLICT DO NOTHING RETURNING account
)
UPDATE accounts SET balance = balance + salary
FROM new WHERE id = new.account;

\echo '\n[5.3] A pauses, and its lease expires.'
UPDATE lease SET until = clock_timestamp() - interval '1 second' WHERE name = 'payday';

\echo '\n[5.4] B acquires the lease and gets token 2.'
UPDATE lease SET token = token + 1, until = clock_timestamp() + interval '1 minute'
WHERE name = 'payday' AND until < clock_timestamp()
RETURNING token;

\echo '\n[5.5] A resumes and tries to pay account 2. No row changes.'
\set account 2
WITH me AS (
  SELECT 1 FROM lease WHERE name = 'payday' AND token = :mine FOR SHARE
), new AS (
  INSERT INTO payments (account, day) SELECT :account, :day FROM me
  ON CONFLICT DO NOTHING RETURNING account
)
UPDATE accounts SET balance = balance + salary
FROM new WHERE id = new.account;

\echo '\n[5.6] A does not find that payment, so A must stop.'
SELECT 1 FROM payments WHERE account = :account AND day = :day FOR SHARE;

\echo '\n[5.7] B starts from account 1. No row changes.'
\set mine 2
\set account 1
WITH me AS (
  SELECT 1 FROM lease WHERE name = 'payday' AND token = :mine FOR SHARE
), new AS (
  INSERT INTO payments (account, day) SELECT :account, :day FROM me
  ON CONFLICT DO NOTHING RETURNING account
)
UPDATE accounts SET balance = balance + salary
FROM new WHERE id = new.account;

\echo '\n[5.8] B finds that account 1 is paid, and continues.'
SELECT 1 FROM payments WHERE account = :account AND day = :day FOR SHARE;

\echo '\n[5.9] B pays $30 into account 2.'
\set account 2
WITH me AS (
  SELECT 1 FROM lease WHERE name = 'payday' AND token = :mine FOR SHARE
), new AS (
  INSERT INTO payments (account, day) SELECT :account, :day FROM me
  ON CONFLICT DO NOTHING RETURNING account
)
UPDATE accounts SET balance = balance + salary
FROM new WHERE id = new.account;

\echo '\n[5.10] Each account was paid once.'
SELECT id, balance FROM accounts ORDER BY id;

\echo '\n[5.11] B records the run.'
INSERT INTO runs SELECT name, :day FROM lease
WHERE name = 'payday' AND token = :mine FOR SHARE
ON CONFLICT DO NOTHING;

\echo '\n== 6. Queue workers =='

\echo '\n[6.1] A takes job 1 as attempt 1.'
UPDATE jobs SET attempt = attempt + 1, until = clock_timestamp() + interval '1 minute'
WHERE id = (SELECT id FROM jobs
            WHERE done_at IS NULL AND (until IS NULL OR until < clock_timestamp())
            ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
RETURNING id, attempt;

\echo '\n[6.2] A renews its lease on the job.'
\set id 1
\set attempt 1
UPDATE jobs SET until = clock_timestamp() + interval '1 minute'
WHERE id = :id AND attempt = :attempt AND done_at IS NULL;

\echo '\n[6.3] A pauses, and its lease expires.'
UPDATE jobs SET until = clock_timestamp() - interval '1 second' WHERE id = 1;

\echo '\n[6.4] B takes the same job as attempt 2.'
UPDATE jobs SET attempt = attempt + 1, until = clock_timestamp() + interval '1 minute'
WHERE id = (SELECT id FROM jobs
            WHERE done_at IS NULL AND (until IS NULL OR until < clock_timestamp())
            ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
RETURNING id, attempt;

\echo '\n[6.5] A resumes, and its result is rejected.'
\set result '''from A'''
UPDATE jobs SET done_at = now(), result = :result
WHERE id = :id AND attempt = :attempt AND done_at IS NULL;

\echo '\n[6.6] B completes the job.'
\set attempt 2
\set result '''from B'''
UPDATE jobs SET done_at = now(), result = :result
WHERE id = :id AND attempt = :attempt AND done_at IS NULL;

\echo '\n[6.7] The response is lost, so B checks that the job holds its result.'
SELECT result FROM jobs
WHERE id = :id AND attempt = :attempt AND done_at IS NOT NULL
FOR SHARE;

\echo '\n== 7. Payments =='

\echo '\n[7.1] A starts a $20 transfer by inserting its idempotency key and arguments.'
\set payment '''t1'''
\set payer 1
\set payee 2
\set amount 20
INSERT INTO transfers VALUES (:payment, :payer, :payee, :amount)
ON CONFLICT DO NOTHING;

\echo '\n[7.2] Account 1 has $30, so the debit succeeds.'
UPDATE accounts SET balance = balance - :amount
WHERE id = :payer AND balance >= :amount;

\echo '\n[7.3] A credits account 2.'
UPDATE accounts SET balance = balance + :amount WHERE id = :payee;

\echo '\n[7.4] The response is lost, so A retries. The key exists.'
INSERT INTO transfers VALUES (:payment, :payer, :payee, :amount)
ON CONFLICT DO NOTHING;

\echo '\n[7.5] The arguments match, so A reports success.'
SELECT 1 FROM transfers
WHERE id = :payment AND payer = :payer AND payee = :payee AND amount = :amount
FOR SHARE;

\echo '\n[7.6] The same key with $25 matches no row, which is an error.'
\set amount 25
SELECT 1 FROM transfers
WHERE id = :payment AND payer = :payer AND payee = :payee AND amount = :amount
FOR SHARE;

\echo '\n[7.7] A $25 debit would overdraw account 1, so no row changes.'
UPDATE accounts SET balance = balance - :amount
WHERE id = :payer AND balance >= :amount;

\echo '\n[7.8] A marks order 1 as paying and adds a charge to the outbox.'
\set order 1
\set payment '''p1'''
\set message '''order 1: charge $30'''
WITH paying AS (
  UPDATE orders SET state = 'paying' WHERE id = :order AND state = 'new' RETURNING id
)
INSERT INTO outbox (id, message) SELECT :payment, :message FROM paying;

\echo '\n[7.9] B tries to pay the same order and inserts nothing.'
\set payment '''p2'''
WITH paying AS (
  UPDATE orders SET state = 'paying' WHERE id = :order AND state = 'new' RETURNING id
)
INSERT INTO outbox (id, message) SELECT :payment, :message FROM paying;

\echo '\n[7.10] The response to A is lost, so A looks up its message.'
\set payment '''p1'''
SELECT message FROM outbox WHERE id = :payment FOR SHARE;

\echo '\n== 8. Compare-and-swap =='

\echo '\n[8.1] The balance is set back to $100, at a new version.'
UPDATE ledger SET value = 100, version = 10 WHERE owner = 'shop' AND key = 'balance';

\echo '\n[8.2] A and B both read it.'
SELECT value, version FROM ledger WHERE owner = 'shop' AND key = 'balance';

\echo '\n[8.3] B writes $120.'
\set value 120
\set version 10
UPDATE ledger SET value = :value, version = version + 1
WHERE owner = 'shop' AND key = 'balance' AND version = :version;

\echo '\n[8.4] A writes $95 with the version that it read, so no row changes.'
\set value 95
UPDATE ledger SET value = :value, version = version + 1
WHERE owner = 'shop' AND key = 'balance' AND version = :version;

\echo '\n== Done. Rolling back removes the temporary tables. =='
ROLLBACK;
\set ECHO none
