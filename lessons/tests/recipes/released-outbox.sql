-- The tables of the released outbox.mjs. Payment `sent` was charged and not recorded. So was `refund-7`, whose key
-- belongs to a refund in released.sql.
CREATE TABLE orders (
  id text PRIMARY KEY,
  account text NOT NULL,
  amount bigint NOT NULL,
  state text NOT NULL DEFAULT 'unpaid',
  payment text UNIQUE);

CREATE TABLE outbox (
  id text PRIMARY KEY,
  order_id text NOT NULL,
  card text NOT NULL,
  status text NOT NULL,
  first_sent_at timestamptz,
  due_at timestamptz NOT NULL DEFAULT now());
CREATE INDEX ON outbox (due_at) WHERE status = 'pending';

INSERT INTO orders VALUES ('first', 'shop', 7, 'paying', 'sent'), ('second', 'shop', 9, 'paying', 'refund-7');
INSERT INTO outbox VALUES
  ('sent', 'first', 'good', 'pending', now() - interval '30 seconds', now()),
  ('refund-7', 'second', 'good', 'pending', now() - interval '1 hour', now());
