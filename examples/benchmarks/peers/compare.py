#!/usr/bin/env python3
"""Compares the CPU per operation of two builds of the library, as dynamo-embedded.

Both clusters stay up and take turns of one second, so a machine whose speed drifts slows both alike.
A cluster is also charged for what it does in the background during the other one's turn.
"""
import argparse
import contextlib
import os
import statistics
import subprocess
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
HARNESS = ("dynamo", "common")
SAMPLES = 10
STUDENT_T = 2.262  # 95 %, for ten samples


class Cluster:
    """Two node processes, and a third member that runs one turn of load for each line it reads."""

    def __init__(self, checkout, port, warm, cleanup):
        classes = [checkout / name / "target/classes" for name in ("dynamo-api", "dynamo-core", "dynamo-transport-grpc")]
        classes += [HERE / name / "target/classes" for name in HARNESS]
        jars = [jar for name in HARNESS for jar in (HERE / name).glob("target/lib/*.jar") if not jar.name.startswith("dynamo-")]
        for folder in classes:
            if not folder.is_dir():
                raise SystemExit(f"{folder} is missing: build it first, see README.md")
        self.java = ["java", "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-Djava.net.preferIPv4Stack=true", f"-Dport={port}",
                     f"-Dworkdir={cleanup.enter_context(tempfile.TemporaryDirectory())}", "-cp", ":".join(map(str, classes + jars))]
        self.cleanup = cleanup
        self.processes = []
        for node in [self.start("perf.dynamo.Node", index) for index in "12"]:
            line_of(node, "SERVING")
        self.load = self.start("perf.common.Load", "-db", "perf.dynamo.DynDB", "-p", "embedded=true", "-label", "turn", "-cases", "-",
                               "-warm", str(warm), "-settle", "0", "-secs", "1", "-out", os.devnull)
        self.turn("A:32")

    def start(self, *arguments):
        process = subprocess.Popen([*self.java, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.cleanup.callback(process.kill)
        self.processes.append(process)
        return process

    def turn(self, case):
        """Runs the case for a second, and returns the number of operations."""
        print(case, file=self.load.stdin, flush=True)
        fields = line_of(self.load, f"turn,{case.replace(':', ',')},").split(",")
        if fields[-2:] != ["0", "0"]:
            raise SystemExit(f"{case}: {fields[-2]} errors, {fields[-1]} misses")
        return int(fields[3])

    def cpu_micros(self):
        stats = [Path(f"/proc/{process.pid}/stat").read_text().rsplit(")")[-1].split() for process in self.processes]
        return sum(int(stat[11]) + int(stat[12]) for stat in stats) * 1e6 / os.sysconf("SC_CLK_TCK")


def line_of(process, prefix):
    for line in process.stdout:
        if line.startswith(prefix):
            return line.strip()
    raise SystemExit(f"process {process.pid} has ended before it printed {prefix}")


def sample(clusters, case, turns):
    """Returns the CPU microseconds per operation of each cluster."""
    start = {cluster: cluster.cpu_micros() for cluster in clusters}
    operations = dict.fromkeys(clusters, 0)
    for cluster in clusters * turns:
        operations[cluster] += cluster.turn(case)
    return [(cluster.cpu_micros() - start[cluster]) / operations[cluster] for cluster in clusters]


def compare(clusters, case, turns):
    sample(clusters, case, 4 * turns)  # The compiler and the background work adapt to the case.
    samples = [sample(clusters, case, turns) for _ in range(SAMPLES)]
    before, after = (statistics.mean(costs) for costs in zip(*samples))
    ratios = [second / first for first, second in samples]
    error = STUDENT_T * statistics.stdev(ratios) / SAMPLES**0.5
    print(f"{case}: before {before:.1f} µs, after {after:.1f} µs, ratio {statistics.mean(ratios):.3f} ± {error:.3f}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("before", type=Path, help="a compiled checkout")
    parser.add_argument("after", type=Path, help="another one")
    parser.add_argument("--cases", default="A:32,C:32", help="WORKLOAD:THREADS, separated by commas")
    parser.add_argument("--warm", type=int, default=90, help="seconds of load for each cluster before the turns")
    parser.add_argument("--turns", type=int, default=8, help="turns of each cluster in each of the ten samples")
    options = parser.parse_args()
    with contextlib.ExitStack() as cleanup:
        clusters = [Cluster(options.before, 7200, options.warm, cleanup), Cluster(options.after, 7210, options.warm, cleanup)]
        for case in options.cases.split(","):
            compare(clusters, case, options.turns)


if __name__ == "__main__":
    main()
