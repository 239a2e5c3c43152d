"""Starts the processes of a peer, sends them load, and reads their CPU time from /proc."""
import contextlib
import functools
import itertools
import json
import os
import select
import shlex
import shutil
import signal
import subprocess
import threading
import time
from dataclasses import replace
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
TARGET = HERE / "target"
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
ANSWER_SECONDS_MAX = 600
FIRST_PORTS = itertools.count(20_000 + os.getpid() % 40 * 300, 20)  # Two runs on one machine rarely meet.


class Failure(Exception):
    """A process has ended, or does not answer."""


def library_of(checkout):
    """Returns the class path of Dynamo as that checkout has packaged it."""
    jars = checkout / "examples/benchmarks/target/lib"
    if not jars.is_dir():
        raise SystemExit(f"{jars} is missing: run `mvn -Dmaven.test.skip=true -pl examples/benchmarks -am package` in {checkout}")
    return f"{jars}/*"


@functools.cache
def compiled(store):
    """Compiles the harness for one store, and returns its class path without Dynamo."""
    jars = TARGET / f"{store}.classpath"
    if not jars.exists() or jars.stat().st_mtime < (HERE / "pom.xml").stat().st_mtime:
        subprocess.run(["mvn", "-B", "-q", f"-P{store}", "dependency:build-classpath", f"-Dmdep.outputFile={jars}"], cwd=HERE, check=True)
        jars.touch()
    classes = TARGET / "classes" / store
    needed = jars.read_text() + (f":{own_library()}" if store == "Dynamo" else "")
    sources = [HERE / "src/peers" / f"{name}.java" for name in ("Main", f"{store}Peer")]
    sources += (HERE / "src/org/apache" / store.lower()).rglob("*.java")  # They replace classes of the store.
    subprocess.run(["javac", "-proc:none", "-d", classes, "-cp", needed, "-sourcepath", HERE / "src", *sources], check=True)
    return f"{classes}:{HERE / 'src'}:{jars.read_text()}"


def own_library():
    return os.environ.get("DYNAMO_CLASSPATH") or library_of(HERE.parents[2])


def java_command(peer, library):
    if peer.store == "Mongo" and not shutil.which("mongod"):
        raise Failure(f"{peer.name}: mongod is not on the PATH; install MongoDB, or choose the other stores with --peers")
    class_path = compiled(peer.store)
    # A compiler thread that ended would take its CPU time with it, and spoil the compilers' share.
    options = ["-XX:-UseDynamicNumberOfCompilerThreads", "-Djava.net.preferIPv4Stack=true", *peer.options.split()]
    if peer.store == "Dynamo":
        class_path += f":{library or own_library()}"
    if (file := HERE / "jvm" / f"{peer.store}.options").exists():
        options.append(f"@{file}")
    options += [f"-javaagent:{jar}" for jar in class_path.split(":") if Path(jar).name.startswith("jamm-")]  # Cassandra weighs objects with it.
    return ["java", *options, *shlex.split(os.environ.get("JAVA_OPTS", "")), "-cp", class_path, "peers.Main", peer.store]


def cpu_seconds(stat):
    """Returns the user and system time in the stat file of a process or thread."""
    fields = stat.rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS_PER_SECOND


class Cluster(contextlib.AbstractContextManager):
    """The processes of one peer. The last of them runs the load."""

    def __init__(self, peer, library=None):
        self.peer = peer
        self.logs = TARGET / "work" / peer.name
        self.data = self.logs / "data"
        self.port = next(FIRST_PORTS)
        self.command = [*java_command(peer, library), str(peer.nodes), str(self.port), str(self.data)]
        self.processes = []
        self.servers = []  # the ids of the processes that the members have started, such as mongod
        self.killed = None  # the index of a member

    def start(self):
        shutil.rmtree(self.logs, ignore_errors=True)
        self.data.mkdir(parents=True)
        for member in [self._spawn(str(index)) for index in range(self.peer.nodes)]:
            self._answer_of(member)
            self.servers += subprocess.run(["pgrep", "-P", str(member.pid)], capture_output=True, text=True).stdout.split()
        if not self.peer.embedded:
            self._answer_of(self._spawn("client"))

    def __exit__(self, *failure):
        for process in self.processes:
            process.stdin.close()
        for process in self.processes:
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(5)  # A profiler writes its file now.
            process.kill()
        shutil.rmtree(self.data, ignore_errors=True)

    def fill(self, cases):
        for table, keys, value_bytes in dict.fromkeys((case.table.split("/")[0], self._keys(case), case.value_bytes) for case in cases):
            self._ask("fill", table, keys, value_bytes)

    def warm_up(self, cases, seconds):
        """Runs all cases in turns. Every other round has few threads, which leaves the compilers a larger share of the cores."""
        full = [replace(case, rate=0, pauses=(), lead=0, command=False, threads=case.threads if case.virtual else min(case.threads, 32))
                for case in cases]
        light = [replace(case, threads=2) for case in full]
        for case in itertools.islice(itertools.cycle(full + light), seconds):
            self.run(case, 1)

    def run(self, case, seconds):
        """Returns the counts and latencies that Tally.java reports."""
        if case.job:
            return self._ask(case.job, case.table, self._keys(case), case.value_bytes, case.call_keys or self._keys(case))
        if case.command:
            return self._time_command()
        load = "run", case.table, self._keys(case), case.value_bytes, case.read_share, case.threads, "virtual" if case.virtual else "platform", case.rate
        with self._pausing_a_member(*case.pauses) if case.pauses else contextlib.nullcontext():
            if case.lead:
                self._ask(*load, case.lead * 1000)
            return self._ask(*load, int(seconds * 1000))

    def measure(self, case, seconds):
        """Runs the case, and adds its cost. That includes the work that it leaves behind, such as a compaction."""
        cpu, compiling = self.cpu_seconds(), self._compiler_seconds()
        result = self._count_copies(case, seconds) if case.copies else self.run(case, seconds)
        self.await_idle()
        cpu, compiling = self.cpu_seconds() - cpu, self._compiler_seconds() - compiling
        operations, seconds = result["operations"], result.get("seconds", seconds)
        return {**result, "cpu_micros": cpu * 1e6 / max(operations, 1), "per_second": operations / seconds, "compiler_share": compiling / cpu}

    def listen(self, keys, rate, seconds, victim=None):
        """Returns what Listeners.java reports. It kills the member with the index `victim` at half time."""
        self.killed = victim
        return self._ask("listen", keys, rate, int(seconds * 1000), 0 if victim is None else self.processes[victim].pid)

    def restart_killed(self):
        index, self.killed = self.killed, None
        if index is not None:
            self.processes[index].wait()
            self._spawn(str(index))
            self.processes[index] = self.processes.pop()
            self._answer_of(self.processes[index])
            self.await_idle()

    def await_idle(self):
        """Waits until the cluster uses less than a quarter of a core, for three seconds at most."""
        for _ in range(15):
            before = self.cpu_seconds()
            time.sleep(0.2)
            if self.cpu_seconds() - before < 0.05:
                return

    def cpu_seconds(self):
        pids = [process.pid for process in self.processes] + self.servers
        return sum(cpu_seconds(Path(f"/proc/{pid}/stat").read_text()) for pid in pids)

    def _count_copies(self, case, seconds):
        before = self._allocated_bytes()
        result = self.run(case, seconds)
        copies = (self._allocated_bytes() - before) / case.value_bytes / max(result["operations"], 1)
        return {**result, "copies": copies - (1 - case.read_share)}  # Load.java itself makes a new value for each write.

    def _allocated_bytes(self):
        for process in self.processes:
            process.stdin.write(b"allocated\n")
        return sum(self._answer_of(process)["bytes"] for process in self.processes)

    def _compiler_seconds(self):
        total = 0
        for process in self.processes:
            for thread in Path(f"/proc/{process.pid}/task").iterdir():
                with contextlib.suppress(OSError):  # The thread has ended.
                    stat = (thread / "stat").read_text()
                    total += cpu_seconds(stat) if "CompilerThre" in stat else 0
        return total

    @contextlib.contextmanager
    def _pausing_a_member(self, stop_seconds, run_seconds):
        """Stops the second member and lets it run, again and again."""
        member, done = self.processes[1], threading.Event()

        def pause():
            while not done.wait(run_seconds):
                member.send_signal(signal.SIGSTOP)
                time.sleep(stop_seconds)
                member.send_signal(signal.SIGCONT)

        thread = threading.Thread(target=pause)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()

    def _time_command(self):
        """Times `dynamo get` with and without its launcher, in turns. The launcher starts without an archive of classes."""
        server = HERE.parents[2] / "extras/dynamo-server"
        jar, launcher = ["java", "-jar", server / "target/dynamo.jar"], [server / "deploy/dynamo"]

        env = {name: value for name, value in os.environ.items() if not name.startswith("DYNAMO_")}  # They would count as settings.

        def seconds(program, words="get command key"):
            start = time.monotonic()
            if subprocess.run([*program, "--connect", f"127.0.0.1:{self.port}", *words.split()], stdout=subprocess.DEVNULL, env=env).returncode:
                raise Failure(f"`dynamo {words}` has failed; is {server} packaged?")
            return time.monotonic() - start

        for cache in server.glob("target/cds-*"):
            shutil.rmtree(cache)
        seconds(jar, "put command key value")
        first, deadline = seconds(launcher), time.monotonic() + 60
        while not any(server.glob("target/cds-*/archive")):
            if time.monotonic() > deadline:
                raise Failure(f"the launcher has written no archive; see {server}/target/cds-*/log")
            time.sleep(0.2)
        plain, later = zip(*[(seconds(jar), seconds(launcher)) for _ in range(5)])
        return {"operations": len(plain + later), "errors": 0, "misses": 0, "jar": median(plain), "first": first, "later": median(later)}

    def _keys(self, case):
        return min(case.keys, self.peer.keys_max)

    def _spawn(self, role):
        with open(self.logs / f"{role}.log", "a") as log:
            self.processes.append(subprocess.Popen([*self.command, role], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, bufsize=0))
        return self.processes[-1]

    def _ask(self, *words):
        self.processes[-1].stdin.write(f"{' '.join(map(str, words))}\n".encode())
        return self._answer_of(self.processes[-1])

    def _answer_of(self, process):
        deadline = time.monotonic() + ANSWER_SECONDS_MAX
        while time.monotonic() < deadline and all(other.poll() is None for index, other in enumerate(self.processes) if index != self.killed):
            if select.select([process.stdout], [], [], 1)[0]:
                line = process.stdout.readline()
                if line.startswith(b"{"):  # The JVM and its agents print here too.
                    return json.loads(line)
        raise Failure(f"{self.peer.name}: a process has ended or does not answer; see the logs in {self.logs}")
