#!/bin/sh
# Transfers $10 from account a to account b for each order.
# It has a deliberate bug. Run the trial to find it.
legs='{"legs":[{"account":"a","delta":-10},{"account":"b","delta":10}]}'
pause() { sleep "$(($1 / 10)).$(($1 % 10))"; } # in tenths of a second

# Sets $response. Retries network errors and 5xx responses with exponential backoff. Exits on a 4xx.
ask() {
  delay=1
  while :; do
    response=$(curl -s -A fencepost-starter --max-time 10 -w ' %{http_code}' -d "$2" "$LAB/$1") || response=
    case ${response##* } in
      200) return ;;
      4??) echo "HTTP ${response##* }: ${response% *}" >&2; exit 1 ;;
    esac
    pause "$delay"
    delay=$((delay < 25 ? delay * 2 : 50))
  done
}

for order in $ORDERS; do ask "transactions/$order/run" "$legs"; done
