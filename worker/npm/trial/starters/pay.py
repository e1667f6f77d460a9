# Transfers $10 from account a to account b for each order.
# It has a deliberate bug. Run the trial to find it.
import json, os, time, urllib.request

LAB, ORDERS = os.environ["LAB"], os.environ["ORDERS"].split()
LEGS = [{"account": "a", "delta": -10}, {"account": "b", "delta": 10}]


def run(name):
    while True:
        try:
            request = urllib.request.Request(f"{LAB}/transactions/{name}/run", json.dumps({"legs": LEGS}).encode())
            return json.load(urllib.request.urlopen(request, timeout=10))
        except OSError:  # no response, or 503: retry
            time.sleep(0.05)


for order in ORDERS:
    run(order)
