#!/bin/sh
# The starter of the same name, repaired: an id for each request, and the version that was read.
ask() { until curl -sf --max-time 5 -d "$2" "$LAB/$1"; do sleep 0.1; done; } # no answer, or 503: again
field() { sed -n "s/.*\"$1\":\"\{0,1\}\([a-z0-9_]*\).*/\1/p"; }

done=0
attempt=0
began=$(date +%s)
while [ "$done" -lt "$ROUNDS" ]; do
  attempt=$((attempt + 1))
  id="$NAME.$began.$attempt"
  token=$(ask leases/job/acquire "{\"holder\":\"$NAME\",\"ttl_ms\":2000,\"request_id\":\"$id\"}" | grep '"granted"' | grep -v '"ttl_ms":0' | field token)
  if [ -z "$token" ]; then sleep 0.2; continue; fi
  mine="\"lease\":\"job\",\"token\":$token"
  ask resources/ledger/claim "{$mine}" | grep -q '"claimed"' || continue
  read=$(ask resources/ledger/read "{$mine,\"key\":\"counter\"}")
  value=$(echo "$read" | field value)
  version=$(echo "$read" | field version)
  [ "$value" = null ] && value=0
  outcome=$(ask resources/ledger/write "{$mine,\"key\":\"counter\",\"value\":$((value + 1)),\"write_id\":\"$id\",\"if_version\":$version}" | field outcome)
  ask leases/job/release "{\"token\":$token}" > /dev/null
  case $outcome in applied | duplicate) done=$((done + 1)) ;; esac
done
