-- The tables of the released adjust.mjs, after one `adjust` and one `adjustWithLease`.
CREATE TABLE accounts (
  id text PRIMARY KEY,
  balance bigint NOT NULL CHECK (abs(balance) <= 9007199254740991),
  token bigint NOT NULL DEFAULT 0,
  claimed boolean NOT NULL DEFAULT false);
CREATE TABLE operations (
  id text PRIMARY KEY,
  account text NOT NULL,
  amount bigint NOT NULL,
  applied_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE leases (
  account text PRIMARY KEY,
  token bigint NOT NULL,
  until timestamptz NOT NULL);

INSERT INTO accounts VALUES ('shop', 115, 1, true);
INSERT INTO operations VALUES ('refund-7', 'shop', 20), ('charge-1', 'shop', -5);
INSERT INTO leases VALUES ('shop', 1, '-infinity');
