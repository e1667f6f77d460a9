#!/bin/sh
# Transfers $10 from account a to account b for each order.
# It has a deliberate bug. Run the trial to find it.
legs='{"legs":[{"account":"a","delta":-10},{"account":"b","delta":10}]}'
run() { until curl -sf --max-time 10 -d "$legs" "$LAB/transactions/$1/run"; do sleep 0.1; done; }

for order in $ORDERS; do run "$order"; done
