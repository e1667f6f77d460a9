#!/bin/sh
# Holds a lease for SECONDS seconds and writes between renewals.
# It has a deliberate bug: it keeps writing when renewals get no response.
field() { echo "$response" | sed -n "s/.*\"$1\":\"\{0,1\}\([a-z0-9_]*\).*/\1/p"; }
pause() { sleep "$(($1 / 10)).$(($1 % 10))"; } # in tenths of a second
delay=1

# Sets $response. Backs off after a network error or 5xx response. Exits on a 4xx.
ask() {
  response=$(curl -s -A fencepost-starter --max-time 5 -w ' %{http_code}' -d "$2" "$LAB/$1") || response=
  case ${response##* } in
    200) delay=1; return ;;
    4??) echo "HTTP ${response##* }: ${response% *}" >&2; exit 1 ;;
  esac
  pause "$delay"
  delay=$((delay < 25 ? delay * 2 : 50))
}

end=$(($(date +%s) + SECONDS))
lease="\"holder\":\"$NAME\",\"ttl_ms\":$TTL"
ask leases/job/acquire "{$lease,\"request_id\":\"$NAME\"}"
token=$(field token)
mine="\"lease\":\"job\",\"token\":$token"
ask resources/ledger/claim "{$mine}"
while [ "$(date +%s)" -lt "$end" ]; do
  ask leases/job/renew "{$lease,\"token\":$token}"
  [ "$(field outcome)" = lost ] && break
  ask resources/ledger/write "{$mine,\"key\":\"leader\",\"value\":$(date +%s)}"
  sleep 0.2
done
