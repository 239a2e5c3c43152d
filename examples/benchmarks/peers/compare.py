#!/usr/bin/env python3
"""Compares the CPU per operation of two builds of Dynamo.

Both clusters stay up and take turns of one second, so a machine whose speed drifts slows both alike.
A cluster is also charged for what it does in the background during the other one's turn.
"""
import argparse
import contextlib
import statistics
from dataclasses import replace
from pathlib import Path

import plan
from cluster import Cluster, library_of

SAMPLES = 10
STUDENT_T = 2.262  # 95 %, for ten samples
PEERS = {peer.name: peer for group in plan.GROUPS for peer in group if peer.store == "Dynamo"}
CASES = {case.name: case for case in (plan.A, plan.C, plan.RECORD, plan.COUNTER)}


def turn(cluster, case):
    """Runs the case for a second, and returns the number of operations."""
    result = cluster.run(case, 1)
    if result["errors"] or result["misses"]:
        raise SystemExit(f"{cluster.peer.name} {case.name}: {result['errors']} errors, {result['misses']} misses")
    return result["operations"]


def sample(clusters, case, turns):
    """Returns the CPU microseconds per operation of each cluster."""
    start = {cluster: cluster.cpu_seconds() for cluster in clusters}
    operations = dict.fromkeys(clusters, 0)
    for cluster in clusters * turns:
        operations[cluster] += turn(cluster, case)
    return [(cluster.cpu_seconds() - start[cluster]) * 1e6 / operations[cluster] for cluster in clusters]


def compare(clusters, case, turns):
    sample(clusters, case, 4 * turns)  # The compiler and the background work adapt to the case.
    samples = [sample(clusters, case, turns) for _ in range(SAMPLES)]
    before, after = (statistics.mean(costs) for costs in zip(*samples))
    ratios = [second / first for first, second in samples]
    error = STUDENT_T * statistics.stdev(ratios) / SAMPLES**0.5
    print(f"{case.name}: before {before:.1f} µs, after {after:.1f} µs, ratio {statistics.mean(ratios):.3f} ± {error:.3f}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("before", type=Path, help="a packaged checkout")
    parser.add_argument("after", type=Path, help="another one")
    parser.add_argument("--peer", choices=PEERS, default="dynamo-embedded")
    parser.add_argument("--cases", nargs="+", choices=CASES, default=["A", "C"])
    parser.add_argument("--warm", type=int, default=90, help="seconds of load for each cluster before the turns")
    parser.add_argument("--turns", type=int, default=8, help="turns of each cluster in each of the ten samples")
    options = parser.parse_args()
    peer, cases = PEERS[options.peer], [CASES[name] for name in options.cases]
    with contextlib.ExitStack() as stack:
        clusters = [stack.enter_context(Cluster(replace(peer, name=f"{side}-{peer.name}"), library_of(checkout.resolve())))
                    for side, checkout in (("before", options.before), ("after", options.after))]
        for cluster in clusters:
            cluster.start()
            cluster.fill(cases)
            cluster.warm_up(cases, options.warm)
        for case in cases:
            compare(clusters, case, options.turns)


if __name__ == "__main__":
    main()
