#!/bin/sh
# Increments a counter ROUNDS times while holding a lease.
# It has a deliberate bug. Run the trial to find it.
ask() { until curl -sf --max-time 5 -d "$2" "$LAB/$1"; do sleep 0.1; done; } # no response, or 503: retry
field() { sed -n "s/.*\"$1\":\"\{0,1\}\([a-z0-9_]*\).*/\1/p"; }

done=0
while [ "$done" -lt "$ROUNDS" ]; do
  token=$(ask leases/job/acquire "{\"holder\":\"$NAME\",\"ttl_ms\":2000}" | grep '"granted"' | field token)
  if [ -z "$token" ]; then sleep 0.2; continue; fi
  mine="\"lease\":\"job\",\"token\":$token"
  ask resources/ledger/claim "{$mine}" | grep -q '"claimed"' || continue
  value=$(ask resources/ledger/read "{$mine,\"key\":\"counter\"}" | field value)
  [ "$value" = null ] && value=0
  outcome=$(ask resources/ledger/write "{$mine,\"key\":\"counter\",\"value\":$((value + 1))}" | field outcome)
  ask leases/job/release "{\"token\":$token}" > /dev/null
  if [ "$outcome" = applied ]; then done=$((done + 1)); fi
done
