#!/bin/sh
# The starter of the same name, repaired: an order is paid when the answer is `committed`.
legs='{"legs":[{"account":"a","delta":-10},{"account":"b","delta":10}]}'
run() { until curl -sf --max-time 10 -d "$legs" "$LAB/transactions/$1/run"; do sleep 0.1; done; }

for order in $ORDERS; do
  attempt=1
  while :; do
    answer=$(run "$order.$attempt")
    case $answer in
      *'"committed"'*) break ;;
      # Aborted is for good, so the order needs a new name; anything else may still become one.
      *'"aborted"'*) attempt=$((attempt + 1)) ;;
    esac
    sleep 0.1
  done
done
