#!/usr/bin/env python3
"""Measures Dynamo beside other stores, and prints the results as Markdown tables."""
import argparse
import contextlib
import itertools
import json
import sys
import time
from dataclasses import replace
from pathlib import Path

import chart
import plan
import ratios
import report
from cluster import HERE, TARGET, Cluster, Failure

STARTED = time.time()
CHART = HERE.parents[2] / "docs/images/throughput.svg"


def log(text):
    print(f"{time.time() - STARTED:5.0f} s  {text}", file=sys.stderr, flush=True)


def cases_of(peer, options):
    if options.peers and peer.name not in options.peers:
        return []
    cases = [case for suite in options.suites for cases, peers in plan.SUITES[suite] if peer in peers for case in cases]
    return [case for case in dict.fromkeys(cases) if not options.cases or case.name in options.cases]


def prepare(cluster, cases, options):
    name = cluster.peer.name
    cluster.start()
    log(f"{name} has started")
    cluster.fill(cases)
    log(f"{name} has its keys")
    cluster.warm_up(cases, round(options.warm * cluster.peer.warm_share * (1 + max(len(cases) - 4, 0) / 30)))  # More cases run more code.
    cluster.await_idle()
    log(f"{name} is warm")


def run_jobs(peers, options):
    """Runs each series of jobs on fresh processes, up to the last job that was asked for."""
    for series, peer in itertools.product(plan.SERIES, peers):
        if asked := [series.index(case) for case in cases_of(peer, options) if case in series]:
            with Cluster(replace(peer, keys_max=min(peer.keys_max, options.keys))) as cluster:
                cluster.start()
                cluster.await_idle()
                for case in series[:max(asked) + 1]:
                    for _ in range(case.samples):
                        record(peer, case, cluster.measure(case, None), options.results)


def run_group(peers, options):
    """Starts and warms each cluster once. Then they take turns, case by case."""
    with contextlib.ExitStack() as stack:
        work = {}
        for peer in peers:
            if cases := [case for case in cases_of(peer, options) if not case.job]:
                cluster = stack.enter_context(Cluster(replace(peer, keys_max=min(peer.keys_max, options.keys))))
                prepare(cluster, cases, options)
                work[cluster] = cases
        all_cases = dict.fromkeys(case for cases in work.values() for case in cases)
        turns = [(case, sample) for case in all_cases for sample in range(case.samples)]
        for case, _ in sorted(turns, key=lambda turn: (turn[0].samples == 1, turn[1])):  # A, C, A, C, and then the cases that run once
            for cluster, cases in work.items():
                if case in cases:
                    record(cluster.peer, case, cluster.measure(case, options.seconds * case.length), options.results)


def record(peer, case, result, file):
    with file.open("a") as results:
        print(json.dumps({"run": STARTED, "peer": peer.name, "case": case.name, **result}), file=results)
    log(f"{peer.name} {case.name}: {result['cpu_micros']:.1f} µs, {result['per_second']:.0f}/s, "
        f"compilers {result['compiler_share']:.0%} of the CPU, {result['errors']} errors, {result['misses']} misses")


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("suites", nargs="+", choices=list(plan.SUITES), help="named together, they share their clusters")
    parser.add_argument("--peers", nargs="+", metavar="PEER", choices=[peer.name for group in plan.GROUPS for peer in group], help="only these: %(choices)s")
    parser.add_argument("--cases", nargs="+", metavar="CASE", help="only these, as plan.py names them")
    parser.add_argument("--warm", type=int, default=60, help="seconds of load before a cluster is measured")
    parser.add_argument("--seconds", type=float, default=6, help="length of a sample")
    parser.add_argument("--keys", type=int, default=200_000, help="most keys of a case")
    parser.add_argument("--results", type=Path, default=TARGET / "results.jsonl", help="samples are appended; the last run of each cell is printed")
    parser.add_argument("--print", action="store_true", help="measure nothing, and print the tables")
    parser.add_argument("--publish", action="store_true", help="add the ratios to ratios.csv, and redraw the chart of the manual")
    parser.add_argument("--without-compilers", action="store_true", help="print the CPU time without that of the JVMs' compiler threads")
    return parser.parse_args()


def main():
    options = parse_options()
    TARGET.mkdir(exist_ok=True)
    options.results.touch()
    problems = []
    for group in [] if options.print else plan.GROUPS:
        try:
            run_jobs(group, options)
            run_group(group, options)
        except Failure as failure:  # The other groups are still worth their time.
            log(failure)
            problems.append(str(failure))
    results = report.Results(options.results, options.without_compilers)
    for suite in options.suites:
        report.PRINTERS[suite](results)
    report.print_ratios(results)
    problems += results.problems()
    if options.publish and not problems:
        ratios.publish(results)
        CHART.write_text(chart.draw(), encoding="utf-8")
    sys.exit("\n".join(f"FAILED {problem}" for problem in problems) or None)


if __name__ == "__main__":
    main()
