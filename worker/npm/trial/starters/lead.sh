#!/bin/sh
# Holds a lease for SECONDS seconds and writes between renewals.
# It has a deliberate bug: it keeps writing when renewals get no response.
ask() { curl -sf --max-time 5 -d "$2" "$LAB/$1"; }
lease="\"holder\":\"$NAME\",\"ttl_ms\":$TTL"

end=$(($(date +%s) + SECONDS))
token=$(ask leases/job/acquire "{$lease,\"request_id\":\"$NAME\"}" | sed -n 's/.*"token":\([0-9]*\).*/\1/p')
mine="\"lease\":\"job\",\"token\":$token"
ask resources/ledger/claim "{$mine}" > /dev/null
while [ "$(date +%s)" -lt "$end" ]; do
  ask leases/job/renew "{$lease,\"token\":$token}" | grep -q '"lost"' && break
  ask resources/ledger/write "{$mine,\"key\":\"leader\",\"value\":$(date +%s)}" > /dev/null
  sleep 0.2
done
