#!/bin/sh
# Increments a counter ROUNDS times while holding a lease.
# It has a deliberate bug. Run the trial to find it.
field() { echo "$response" | sed -n "s/.*\"$1\":\"\{0,1\}\([a-z0-9_]*\).*/\1/p"; }
pause() { sleep "$(($1 / 10)).$(($1 % 10))"; } # in tenths of a second

# Sets $response. Retries network errors and 5xx responses with exponential backoff. Exits on a 4xx.
ask() {
  delay=1
  while :; do
    response=$(curl -s -A fencepost-starter --max-time 5 -w ' %{http_code}' -d "$2" "$LAB/$1") || response=
    case ${response##* } in
      200) return ;;
      4??) echo "HTTP ${response##* }: ${response% *}" >&2; exit 1 ;;
    esac
    pause "$delay"
    delay=$((delay < 25 ? delay * 2 : 50))
  done
}

round() {
  ask leases/job/acquire "{\"holder\":\"$NAME\",\"ttl_ms\":2000}"
  [ "$(field outcome)" = granted ] || return
  token=$(field token)
  mine="\"lease\":\"job\",\"token\":$token"
  ask resources/ledger/claim "{$mine}"
  [ "$(field outcome)" = claimed ] || return
  ask resources/ledger/read "{$mine,\"key\":\"counter\"}"
  [ "$(field outcome)" = value ] || return
  value=$(field value)
  [ "$value" = null ] && value=0
  ask resources/ledger/write "{$mine,\"key\":\"counter\",\"value\":$((value + 1))}"
  outcome=$(field outcome)
  ask leases/job/release "{\"token\":$token}"
  [ "$outcome" = applied ]
}

for _ in $(seq "$ROUNDS"); do
  backoff=1
  until round; do
    pause "$backoff"
    backoff=$((backoff < 25 ? backoff * 2 : 50))
  done
done
