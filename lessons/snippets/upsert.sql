-- Omits: idempotency keys, and failover.
-- Keep one write in flight. After a
-- timeout, claim with a new token.
-- Each row has its own fence: never DELETE
-- it. To change several, claim them all,
-- write in one transaction, and ROLLBACK
-- if any statement returns no row.
CREATE TABLE balances (
  account text PRIMARY KEY,
  cents bigint NOT NULL DEFAULT 0,
  token bigint NOT NULL
);

-- Claim and read. No row means fenced.
-- was: SELECT cents FROM balances
-- was: WHERE account = $1;
INSERT INTO balances (account, token) -- fix
VALUES ($1, $2) -- fix
ON CONFLICT (account) DO UPDATE -- fix
SET token = excluded.token -- fix
WHERE balances.token <= excluded.token -- fix
RETURNING cents; -- fix

-- Write. No row means fenced.
-- was: UPDATE balances SET cents = $3, token = $2
-- was: WHERE account = $1 AND token <= $2
UPDATE balances SET cents = $3 -- fix
WHERE account = $1 AND token = $2 -- fix
RETURNING cents;
