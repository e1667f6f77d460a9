# Writes while it is the leader. Uses the Kubernetes Python client's elector (pip install kubernetes).
import json, os, threading, time, urllib.request

from kubernetes import client, config
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.leaselock import LeaseLock

LAB, NAME, TTL = os.environ["LAB"], os.environ["NAME"], int(os.environ.get("TTL", 15_000)) // 1000
SECONDS = int(os.environ.get("SECONDS", 3600))
over = threading.Event()


def ask(path, body):
    try:
        request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode(), {"fencepost-from": NAME})
        return json.load(urllib.request.urlopen(request, timeout=5))
    except OSError:
        return {"outcome": "no response"}


def lead():
    # The fencing token is the resourceVersion at the start of this term.
    # Read it once, and use it only if this client is the holder.
    lease = client.CoordinationV1Api().read_namespaced_lease("job", "default")
    if lease.spec.holder_identity != NAME:
        return
    mine = {"lease": "job", "token": int(lease.metadata.resource_version)}
    ask("resources/ledger/claim", mine)
    value = ask("resources/ledger/read", {**mine, "key": "work"}).get("value") or 0
    end = time.monotonic() + SECONDS
    while not over.is_set() and time.monotonic() < end:
        value += 1
        written = ask("resources/ledger/write", {**mine, "key": "work", "value": value})
        print(f"{NAME} writes {value}:", written["outcome"], flush=True)
        time.sleep(min(1, TTL / 15))
    os._exit(0)


config.load_kube_config()
election = electionconfig.Config(
    LeaseLock("job", "default", NAME), TTL, TTL * 2 / 3, max(1, TTL * 2 / 15), onstarted_leading=lead, onstopped_leading=over.set
)
threading.Thread(target=leaderelection.LeaderElection(election).run).start()
