# The starter of the same name, repaired: an order is paid when the answer is `committed`.
import json, os, time, urllib.request

LAB, ORDERS = os.environ["LAB"], os.environ["ORDERS"].split()
LEGS = [{"account": "a", "delta": -10}, {"account": "b", "delta": 10}]


def run(name):
    while True:
        try:
            request = urllib.request.Request(f"{LAB}/transactions/{name}/run", json.dumps({"legs": LEGS}).encode())
            return json.load(urllib.request.urlopen(request, timeout=10))
        except OSError:  # no answer, or 503: ask again
            time.sleep(0.05)


for order in ORDERS:
    attempt = 1
    while (outcome := run(f"{order}.{attempt}")["outcome"]) != "committed":
        # Aborted is for good, so the order needs a new name; anything else may still become one.
        attempt += outcome == "aborted"
        time.sleep(0.1)
