#!/bin/sh
# The starter of the same name, repaired: its time counts from when it asked, and then it stops.
ask() { curl -sf --max-time 5 -d "$2" "$LAB/$1"; }
lease="\"holder\":\"$NAME\",\"ttl_ms\":$TTL"

end=$(($(date +%s) + SECONDS))
# In whole seconds, so one is left out.
until=$(($(date +%s) + TTL / 1000 - 1))
token=$(ask leases/job/acquire "{$lease,\"request_id\":\"$NAME\"}" | sed -n 's/.*"token":\([0-9]*\).*/\1/p')
mine="\"lease\":\"job\",\"token\":$token"
ask resources/ledger/claim "{$mine}" > /dev/null
while [ "$(date +%s)" -lt "$end" ]; do
  asked=$(date +%s)
  case $(ask leases/job/renew "{$lease,\"token\":$token}") in
    *'"granted"'*) until=$((asked + TTL / 1000 - 1)) ;;
    *'"lost"'*) break ;;
  esac
  [ "$(date +%s)" -gt "$until" ] && break
  ask resources/ledger/write "{$mine,\"key\":\"leader\",\"value\":$(date +%s)}" > /dev/null
  sleep 0.2
done
