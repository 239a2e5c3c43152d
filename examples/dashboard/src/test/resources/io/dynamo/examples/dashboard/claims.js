// Checks what the page says against the REST API, for RandomUserIT. It shares no code with the page.
// Every sentence is either a claim with a check here, or an explanation in an element of the class "lesson". Any other sentence fails the test.
(() => {
  const { user } = window;
  const PARTS = { nodes: "([A-Z](?:, [A-Z])*(?: and [A-Z])?)", node: "([A-Z])", versions: "(v\\d+(?:,? v\\d+)*(?: and v\\d+)?|nothing|no version)", n: "([\\d,.]+)", key: "(.+)" };
  const READERS = { nodes: (text) => text.match(/\b[A-Z]\b/g), versions: (text) => text.match(/v\d+/g) ?? [], n: (text) => Number(text.replaceAll(",", "")) };
  const same = (a, b) => [...new Set(a)].sort().join() === [...new Set(b)].sort().join();
  const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

  const get = (url) => user.send(`api/${url}`).then((response) => response.json());
  addEventListener("click", ({ target }) => { user.hasPressedDelete ||= !!target.closest("#delete"); }, { capture: true });
  const lists = new Map();
  /** All lines of the log, oldest first. */
  const events = [];
  /** The fewest nodes that an acknowledged background write had to be on. Only the removal of as many dead nodes may lose it. */
  let fewestCopies = Infinity;
  user.mayHaveLost = () => user.removedWhileDown >= fewestCopies;

  /** Reads the state of the cluster, and of the key that the page shows. */
  async function look() {
    const key = new URLSearchParams(location.hash.slice(1)).get("key") ?? "cart_42";
    const path = encodeURIComponent(key.replace(/^~*\.\.?$/, "~$&"));
    const [cluster, place, history, workload] = await Promise.all(["cluster", `ring/key/${path}`, `versions/${path}`, "workload"].map(get));
    // While no node runs, the last known place holds.
    const list = place.preferenceList ?? lists.get(key) ?? [];
    lists.set(key, list);
    fewestCopies = Math.min(fewestCopies, workload.running ? cluster.config.w : workload.acknowledged ? cluster.config.n : Infinity);
    return stateOf({ cluster, key, list, history, workload });
  }

  function stateOf(parts) {
    const { cluster, key, list, history, workload } = parts;
    const { nodes, links, hints, config } = cluster;
    const ids = (test) => nodes.filter(test).map(({ id }) => id);
    const names = (dots = []) => (history.versions ?? []).filter(({ id }) => dots.includes(id)).map(({ name }) => name);
    const holding = (id) => ({ versions: names(history.holdings?.[id]?.versions), hintFor: history.holdings?.[id]?.hintFor ?? [] });
    const heads = names(history.heads);
    const live = (some) => some.filter((name) => history.versions.some((version) => version.name === name && "value" in version));
    const waiting = [...hints.map(({ target }) => target), ...nodes.flatMap((node) => Object.entries({ ...node.missedWrites, ...node.hints })).filter(([, n]) => n).map(([id]) => id)];
    return { ...cluster, ...config, parts, key, workload, at: performance.now(), isConfiguring: [...user.pending].some(({ url }) => url.endsWith("config")), ids, names, holding, heads, live, waiting,
      versions: history.versions ?? [], all: ids(() => true), up: ids(({ up }) => up), owners: list.slice(0, config.n),
      node: (id) => nodes.find((node) => node.id === id),
      isCut: (a, b) => links.some(({ from, to, cut }) => cut && same([from, to], [a, b])),
      haveNewest: (some) => some.every((id) => heads.some((name) => holding(id).versions.includes(name))) };
  }

  const passes = (test, ...values) => { try { return test(...values); } catch { return false; } };
  const answered = (test) => user.answers.findLast((answer) => passes(test, answer));
  /** The answers of the last seconds. */
  const since = (seconds) => user.received.slice(user.received.findLastIndex(({ at }) => at < performance.now() - seconds * 1000) + 1).map(({ answer }) => answer);
  /** For what a step of a story says about its own requests. */
  const justAnswered = (test) => since(30).filter((answer) => passes(test, answer)).length;
  const wasRefused = () => justAnswered(({ status }) => status >= 400);
  const asked = (path) => user.calls.filter(({ url }) => url === `api/${path}`).map(({ body }) => body);
  const written = (name, test) => answered((answer) => answer.version === name && test(answer));
  const read = (test) => answered((answer) => (answer.siblings || answer.status === 404) && test((answer.siblings ?? []).map(({ version }) => version), answer));
  const copies = ({ replicas }, isHint) => replicas.filter(({ ok, late, hintFor }) => (ok || late) && !!hintFor === isHint).map(({ node }) => node);
  const traced = (test) => answered((trace) => trace.messages && test(trace));
  const replied = (trace, ids) => ids.every((id) => trace.messages.some(({ from, what, lost }) => from === id && !lost && (what === "ack" || what === "answer")));
  const took = (trace, millis) => Math.abs(trace.quorumAt / 1000 - millis) <= 0.5;
  const moves = (count) => answered(({ moves }) => sum(moves.map(({ partitions }) => partitions)) === count);
  const logged = (pattern, ids) => ids.every((id) => events.some(({ text }) => pattern.test(text) && new RegExp(`\\b${id}\\b`).test(text)));
  const follows = (s, name, parents) => s.versions.some((version) => version.name === name && same(s.names(version.parents), parents));
  const holdsHint = (s, holder, target) => s.hints.some((hint) => hint.holder === holder && hint.target === target);
  const tellers = (s, id) => s.members.told.filter(({ by }) => by === id).map(({ node }) => node);
  const lacking = (s, name) => s.owners.filter((id) => !s.holding(id).versions.includes(name)).length;
  const own = (s, id) => (s.holding(id).hintFor.length ? [] : s.holding(id).versions);
  const isWhole = (s) => same(s.up, s.all) && !s.links.length;
  const isSure = (s, r, w) => r + w > s.n && s.up.length >= r && !s.waiting.length && (isWhole(s) || s.all.length <= s.n)
    && s.live(s.heads).every((name) => lacking(s, name) < r && s.up.some((id) => s.holding(id).versions.includes(name)));
  /** While the workload writes, a count has changed by the time that it is checked. */
  const counts = (s, real, n) => (s.workload.running ? real > 0 : real === n);
  const ring = () => user.answers.findLast((answer) => answer.ring).ring;
  const sent = (from, to, ...kinds) => traced(({ messages }) => messages.some((one) => (!from || one.from === from) && (!to || one.to === to) && kinds.includes(one.what)));
  const handed = (holder, target, key) => answered((one) => one.from === holder && one.to === target && key.endsWith(one.key));
  const isBehind = (s) => s.owners.some((id) => !same(s.holding(id).versions, s.heads));
  const isAlike = (s) => s.owners.every((id) => same(s.holding(id).versions, s.holding(s.owners[0]).versions));
  const reaches = (s, a, b) => s.up.includes(a) && s.up.includes(b) && !s.isCut(a, b);
  const isSplit = (s, side) => side.every((a) => s.all.every((b) => side.includes(b) || s.isCut(a, b)));
  /** The sides of the splits that were asked for. */
  const sides = () => asked("network").filter(({ from, cut }) => cut && Array.isArray(from)).map(({ from }) => from);
  /** What the others believe of a node, and it of them. */
  const beliefsAbout = (s, id) => s.all.filter((other) => other !== id).flatMap((other) => [s.node(id).beliefs[other]?.state, s.node(other).beliefs[id]?.state]);
  const isInForce = (s, wanted) => Object.entries(wanted).every(([name, value]) => s[name] === value);
  const text = (s, name) => s.versions.find((version) => version.name === name).text ?? "";
  const additions = (value) => ["pen", "mug"].filter((thing) => value.includes(thing));
  const latest = (s) => s.versions.filter(({ name }) => s.live(s.heads).includes(name)).reduce((a, b) => (b.at >= a.at ? b : a)).name;
  const dropped = (s) => additions(s.live(s.heads).map((name) => text(s, name)).join()).filter((thing) => !text(s, latest(s)).includes(thing));
  const entries = (s) => s.versions.flatMap(({ dot, seen }) => [dot, ...seen]);
  /** Whether the background writes have measured this, now or, while they run, a moment ago. */
  const measured = (s, test) => s.workload.measured.some(test) || (s.workload.running && justAnswered((progress) => progress.measured.some(test)));
  const lasts = ({ median, p99 }, usual, rare) => Math.abs(median / 1000 - usual) <= 0.5 && Math.abs(p99 / 1000 - rare) <= 0.5;
  const isShare = (text, share) => (text === "<0.1" ? share < 0.001 : Math.abs(share * 100 - text) <= 0.5);
  /** For each node and each belief about it, how many others have that belief. */
  const agreeing = (s) => s.all.flatMap((id) => Object.values(BELIEFS).map((state) => s.nodes.filter(({ beliefs }) => beliefs[id]?.state === state).length));
  const BELIEFS = { up: "up", suspected: "suspected", unreachable: "unreachable", "being probed": "probing" };

  /** Each claim with its check, which gets the state and the parts in braces. */
  const CLAIMS = {
    // The top of the page.
    "All {n} nodes are up|The node is up": (s, n = 1) => s.up.length === n && s.all.length === n && !s.links.length && !s.waiting.length,
    "{nodes} (?:is|are) down": (s, ids) => ids.every((id) => s.node(id) && !s.node(id).up),
    "{nodes} (?:is|are) paused": (s, ids) => same(ids, s.ids(({ paused }) => paused)),
    "{n} links? (?:is|are) cut": (s, n) => n === sum(s.all.map((a) => s.all.filter((b) => a < b && s.isCut(a, b)).length)),
    "Some links are slow or lossy": (s) => s.links.some(({ cut }) => !cut),
    "{nodes} (?:has a slow disk|have slow disks)": (s, ids) => same(ids, s.ids(({ diskDelayMillis }) => diskDelayMillis)),
    "At least {n} writes? awaits? handoff to {nodes}": (s, n, ids) => same(ids, s.waiting),
    "{n} writes? awaits? handoff to {nodes}": (s, n, ids) => same(ids, s.waiting) && (s.workload.running || n >= new Set(s.hints.map(({ key }) => key)).size),
    "(?:{node} is (?:joining|leaving)|The ring is changing)(?:, and waits for {nodes})?(?:, [\\d,]+ replicas? to check)?": (s, id, awaited = []) =>
      s.members.change.startsWith(id ?? "The ring") && awaited.every((one) => !s.up.includes(one) || s.all.some((other) => s.isCut(one, other))),
    "Reads (?:always|now) see the last write": (s) => isSure(s, s.r, s.w),
    "Reads fail until (?:a node is|{n} nodes are) up": (s, r = 1) => s.up.length < r,
    "Reads may be stale, because R . W ≤ N": (s) => s.r + s.w <= s.n,
    "Reads may be stale until all hints are delivered": (s) => s.waiting.length,
    // The Quorum tab describes the setting that the user points at, whose R may be smaller.
    "Reads may miss {versions}": (s, [name]) => lacking(s, name) >= (document.querySelector(".setting:is(:focus, :hover)") ? 1 : s.r),
    "No running node has {versions}": (s, [name]) => !s.up.some((id) => s.holding(id).versions.includes(name)),
    "Reads may be stale while a node is down": (s) => !same(s.up, s.all) && s.all.length > s.n,
    "Reads may be stale while a link is faulty": (s) => s.links.length && s.all.length > s.n,
    "All replicas of this key are up": (s) => s.owners.every((id) => s.up.includes(id)),
    "The key’s only replica is down": (s) => s.n === 1 && !s.up.includes(s.owners[0]),
    "{n} of the key’s {n} replicas (?:is|are) down": (s, down, n) => n === s.n && down === s.owners.filter((id) => !s.up.includes(id)).length,
    "Too few nodes are up to .+": (s) => s.up.length < Math.max(s.r, s.w),
    "{n} of {n} reads were stale": (s, stale, reads) => measured(s, (one) => isInForce(s, { n: one.n, r: one.r, w: one.w }) && one.stale === stale && one.reads === reads),
    "Median latency: {n} ms": (s, millis) => measured(s, (one) => isInForce(s, { n: one.n, r: one.r, w: one.w }) && Math.abs(one.readMicros.median / 1000 - millis) <= 0.5),
    "{n} writes accepted": (s, n) => s.workload.running && n <= s.workload.acknowledged,
    "{n} lost": (s, n) => n === s.workload.lost,
    "lost: not checked yet": (s) => !isWhole(s) || s.nodes.some(({ diskDelayMillis }) => diskDelayMillis),
    "{n} accepted(?:, {n} rejected)?, (?:{n} unchecked, {n} lost|checked after healing)": (s, n, _refused, _unchecked, lost) =>
      (s.workload.running ? n <= s.workload.acknowledged : n === s.workload.acknowledged) && (!lost || user.mayHaveLost()),
    "Setting {key} is {n}": (s, name, value) => s[name] === value,
    "Setting {key} is pending": (s, name) => s.isConfiguring || (s.members.change && asked("cluster/config").some((change) => name in change)),
    "Node {node}, (?:up|down)(?:, holds (?:{versions}|\\d+ versions|.+ for .+))?": (s, id, names) => !names || same(names, s.holding(id).versions),

    // Requests.
    "(?:Get|Put|Delete) {key}": (s, key) => s.key.startsWith(key),
    "The read found one value": () => read((found) => found.length === 1),
    "There is nothing to delete|A delete removes only the versions that it replaces, and none is chosen": () => user.hasPressedDelete,
    "The read before the write missed {versions}": (s, names) => read((found) => !names.some((name) => found.includes(name))),
    "The node that takes your requests cannot read {versions} now": (s, names) =>
      names.every((name) => s.heads.includes(name) && (!s.up.length || s.up.some((entry) => !s.all.some((id) => reaches(s, entry, id) && s.holding(id).versions.includes(name))))),
    "The key has changed meanwhile|Nothing was written: .+": () => justAnswered(({ siblings, status }) => status === 404 || siblings.length),
    "Enough nodes have acknowledged it|The (?:write|tombstone) is stored": () => answered(({ replicas }) => replicas.length >= 0),
    "The (?:write|tombstone) has reached no primary replica": () => answered((answer) => !copies(answer, false).length),
    "A request was rejected|The outcome of a write is unknown": wasRefused,
    "{nodes} (?:will store|stores?|(?:is|are) responsible for) {key}": (s, ids, key) => s.key.startsWith(key) && ids.every((id) => s.owners.includes(id)),
    "(?:The tombstone )?{versions} is stored on {nodes}": (s, [name], ids) => written(name, (answer) => same(ids, copies(answer, false))) || s.haveNewest(ids),
    "(?:The tombstone )?{versions} has reached no primary replica": (s, [name]) => written(name, (answer) => !copies(answer, false).length),
    "(?:The tombstone )?{versions} is stored": (s, [name]) => written(name, () => true),
    "The (?:write|tombstone) is stored on {nodes}": (s, ids) => answered((answer) => same(ids, copies(answer, false))),
    "The read found {n} values": (s, n) => read((found) => found.length === n),
    "{nodes} stored it": (s, ids) => logged(/stored it/, ids),
    "{nodes} (?:has a hint|have hints) for {nodes}": (s, holders, targets) => answered((answer) => same(holders, copies(answer, true))
      && targets.every((id) => answer.replicas.some(({ hintFor }) => hintFor?.includes(id)))),
    "It succeeded after {n} ms, once {nodes} had acknowledged it": (s, millis, ids) => traced((trace) => took(trace, millis) && replied(trace, ids) && ids.length >= trace.required),
    "This is slow motion: the request took {n} ms": (s, millis) => traced((trace) => took(trace, millis)),
    "The read found {versions}(?:, which are concurrent|: the key is deleted)?": (s, names) => read((found) => same(found, names)),
    "The read found {versions}, and missed {versions}": (s, names, missed) => read((found) => same(found, names) && !missed.some((name) => found.includes(name))),
    "Value {versions} {key}": (s, [name], value) => read((_, { siblings }) => siblings.some((one) => one.version === name && one.text === value)),
    "An earlier {key}, at [\\d:]+": (s, kind) => traced(({ operation }) => operation === kind),
    "{nodes} responded(?:, .+ fallback nodes?)?": (s, ids) => traced((trace) => trace.operation === "get" && replied(trace, ids)),
    "Read repair updates {nodes}": (s, ids) => read((_, { repaired }) => same(ids, repaired)),

    // Faults and repairs.
    "{nodes} (?:is back|(?:is|are) still running)": (s, ids) => ids.every((id) => s.up.includes(id)),
    "Restarting nodes…": (s) => asked("heal").length && !same(s.up, s.all),
    "It was one of the {n} replicas of {key}": (s, n, key) => n === s.n && s.key.startsWith(key),
    "It was the only replica of {key}": (s, key) => s.n === 1 && s.key.startsWith(key) && !s.up.includes(s.owners[0]),
    "It is not a primary replica of {key}": (s, key) => s.key.startsWith(key) && s.all.some((id) => !s.up.includes(id) && !s.owners.includes(id)),
    "A hint was delivered to it": () => justAnswered(({ hintsDelivered }) => hintsDelivered === 1),
    "No hint was waiting for it": () => justAnswered(({ hintsDelivered }) => hintsDelivered === 0),
    "Its missed writes have not been delivered yet|Missed writes are being delivered": (s) => s.waiting.length,
    "Missed writes were delivered|No missed write is waiting": (s) => !s.waiting.length,
    "The network is partitioned": (s) => sides().some((side) => isSplit(s, side)),
    "The network is not partitioned|Some link between the two sides still works": (s) => !isSplit(s, sides().at(-1)),
    "The new setting is not in effect yet": (s) => !isInForce(s, asked("cluster/config").at(-1)) || s.isConfiguring,
    "The new setting is in effect": (s) => asked("cluster/config").slice(-3).some((wanted) => isInForce(s, wanted)),
    "The replicas are comparing their Merkle trees": (s) => asked("merkle/compare").length,
    "Nothing was repaired": () => justAnswered(({ keysRepaired }) => keysRepaired === 0),
    "They followed the differing hashes from the root down to the key, and sent only that key": () => justAnswered(({ keysRepaired, keysDiffering }) => keysRepaired > 0 || keysDiffering > 0),
    "The replicas have the same versions|The replicas agree again|Nothing was left to repair": isAlike,
    "The replicas still differ": (s) => !isAlike(s),
    "It did not have the partition, so it copied all of it without comparing Merkle trees": () => logged(/copied/, [""]),
    "Writing more keys beside {key}": (s, key) => asked("merkle/fill").at(-1).key === key,
    "It held a hint of {key} for {nodes}": (s, key, ids) => s.all.some((id) => same(ids, s.holding(id).hintFor)),
    "{n} hints were delivered to it": (s, n) => answered(({ hintsDelivered }) => hintsDelivered === n),
    "A hint for it is on {nodes}, which cannot be reached": (s, ids) => ids.every((id) => s.hints.some(({ holder }) => holder === id)),
    "The link between {node} and {node} is cut": (s, a, b) => s.isCut(a, b),
    "The link between {node} and {node} works again": (s, a, b) => !s.isCut(a, b),
    "{nodes} cannot reach the others": (s, ids) => ids.every((a) => s.all.every((b) => ids.includes(b) || s.isCut(a, b))),
    "Everything works again": isWhole,
    "{nodes} delivered (?:a write|\\d+ writes) to {nodes}": (s, from, to) => logged(/delivered/, [...from, ...to]),
    "{nodes} found \\d+ keys? that differed, and repaired (?:it|them)": (s, ids) => logged(/differ|repair/, ids),
    "{node} copied \\d+ keys? from {node}": (s, to, from) => logged(/cop/, [to, from]),

    // Members and news.
    "{node} (?:has joined|is still a member|could not leave)": (s, id) => s.all.includes(id),
    "{node} (?:has left|could not join)": (s, id) => !s.all.includes(id),
    "It (?:takes|has taken) {n} of 256 partitions(?: from {nodes})?": (s, n, ids) => moves(n) && (!ids || answered(({ moves }) => same(ids, moves.map(({ from }) => from)))),
    "Its partitions were copied to the other nodes first": (s) => answered(({ node, down }) => down === false && !s.all.includes(node)),
    "It was down, so nothing was copied from it: .+": (s) => answered(({ node, down }) => down && !s.all.includes(node)),
    "No node can join now": (s) => s.members.change || wasRefused(),
    "No node (?:has|had) joined": () => answered(({ status }) => status === 409 || status === 503),
    "No more nodes can be added": (s) => !s.members.next,
    "No other node has learned of it": (s) => s.members.told.filter(({ node }) => s.all.includes(node)).length <= 1,
    "No changes yet": (s) => !s.members.told.some(({ node }) => s.all.includes(node)),
    "Its {n} of 256 partitions move to {nodes}": (s, n, ids) => moves(n) && answered(({ moves }) => same(ids, moves.map(({ to }) => to))),
    "{node} has changed R to {n}, without a broadcast": (s, id, r) => s.r === r || s.members.news.includes(String(r)),
    "(?:All|{n} of) {n} nodes learned of the change within {n} s": (s, some, all) => all === s.all.length && s.members.told.length >= (some ?? all),
    "{n} nodes knew after {n} s(?:, \\d+ after [\\d.]+ s)*": (s, n, seconds) => s.members.told.filter(({ at }) => at - Math.min(...s.members.told.map((one) => one.at)) <= seconds * 1000).length === n,
    "{node} notified {n} of the {n} others directly": (s, id, n, others) => tellers(s, id).length === n && others === s.all.length - 1,
    "{node} learned of the change from {node}": (s, id, by) => tellers(s, by).includes(id),
    "{node} has not learned of the change yet": (s, id) => !s.members.told.some(({ node }) => node === id),
    "{node} passed it to (?:{nodes}|no other node)": (s, id, ids = []) => same(ids, tellers(s, id)),

    // Stories.
    "No node (?:stores cart_\\d+|has the new version)|No running replica has the cart|.+ on no running replica": (s) =>
      !s.owners.some((id) => s.up.includes(id) && s.live(s.heads).length && s.live(s.heads).every((name) => own(s, id).includes(name))),
    "No fallback node was involved": (s) => justAnswered(({ replicas }) =>
      replicas.every(({ node, hintFor, ok, late }) => !hintFor || !(ok || late) || hintFor.split(", ").every((id) => reaches(s, node, id)))),
    "It has not been delivered yet|Its Merkle tree differs from the others at the root": isBehind,
    "The last write has arrived": (s) => !s.live(s.heads).length || s.owners.some((id) => s.haveNewest([id])),
    "The network has healed, and the replicas have converged": (s) => s.owners.every((id) => s.live(s.heads).every((name) => own(s, id).includes(name))),
    "The vector clock of {versions} is {key}": (s, [name], shown) => {
      const { clock } = s.versions.find((version) => version.name === name);
      const pairs = [...shown.matchAll(/\((.)[₀-₉]*,(?:\d+–)?(\d+)\)/g)].map(([, node, counter]) => `${node}${counter}`);
      const expected = clock.map(({ node, counter }) => `${node || "↻"}${counter}`);
      return shown.includes("+") ? expected.every((pair) => pairs.includes(pair)) : same(pairs, expected);
    },
    "The trace of a request is missing": () => justAnswered(({ context, traceId }) => context && !traceId),
    "Last-write-wins would lose the {key}": (s, things) => same(additions(things), dropped(s)),
    "Last-write-wins would lose neither addition": (s) => !s.live(s.heads).length || !dropped(s).length,
    "The merged cart has {key}": (s, things) => s.versions.some(({ name }) => same(additions(things), additions(text(s, name)))),
    "The cart has the lamp and the pen": (s) => s.versions.some(({ name }) => /lamp/.test(text(s, name)) && /pen/.test(text(s, name))),
    "Both writes succeed": () => justAnswered(({ replicas }) => replicas) >= 2,
    "Each side believes that the other one is down": (s) =>
      sides().at(-1).every((a) => s.all.every((b) => sides().at(-1).includes(b) || ![s.node(a).beliefs[b]?.state, s.node(b).beliefs[a]?.state].includes("up"))),
    "Some nodes still believe that the other side is up": (s) => sides().at(-1).some((id) => beliefsAbout(s, id).includes("up")),
    "Some links of {node} still appear to work": (s, id) => beliefsAbout(s, id).includes("up"),
    "Some links of {node} still appear to be down": (s, id) => beliefsAbout(s, id).some((state) => state !== "up"),
    "The nodes can reach each other again": (s) => beliefsAbout(s, sides().at(-1)[0]).every((state) => state === "up"),
    "This time the write arrived first": () => justAnswered(({ siblings }) => siblings.some(({ value }) => value.books === 2)),
    "This is a stale read": (s) => justAnswered(({ siblings = [], traceId, replicas }) => traceId && !replicas && !same(siblings.map(({ version }) => version), s.heads)),
    "With R . W > N, the two quorums always share a replica": (s) => s.r + s.w > s.n,
    "{node} coordinated the write, and reported success once W = {n} replicas had acknowledged it": (s, id, w) => traced(({ coordinator, required }) => coordinator === id && required === w),
    "{nodes} (?:still ha(?:s|ve) the cart|ha(?:s|ve) the new version)": (s, ids) => s.haveNewest(ids),
    "The (?:cart|write) is on {nodes}|It has since reached {nodes}": (s, ids, others) => s.haveNewest(ids ?? others),
    "The next write needs W = {n} acknowledgements": (s, w) => w === s.w,
    "Too few nodes are left for W = {n}": (s, w) => w === s.w && s.up.length < w,
    "{nodes} lacks? a write": (s, ids) => ids.every((id) => !same(s.heads, s.holding(id).versions)),
    "Only {versions} is left": (s, names) => same(names, s.live(s.heads)),
    "A running node has a hint for {node}": (s, id) => s.waiting.includes(id),
    "No link to {node} is slow": (s, id) => !s.links.some(({ to, delayMillis }) => to === id && delayMillis > 100),
    "{nodes} stores? the write on behalf of {nodes}": (s, holders, targets) => holders.every((holder) => targets.some((id) => holdsHint(s, holder, id)))
      && targets.every((id) => holders.some((holder) => holdsHint(s, holder, id))),
    "{node} has a hint of {versions} for {nodes}": (s, holder, [name], [target]) => holdsHint(s, holder, target) && s.holding(holder).versions.includes(name),
    "This story needs at least {n} nodes": (s, n) => s.all.length < n,
    "{nodes} holds? hints for unreachable replicas": (s, ids) => ids.every((id) => s.holding(id).hintFor.length),
    "{nodes} (?:ha(?:s|ve) caught up|is back, and up to date)": (s, ids) => s.haveNewest(ids),
    "{node} is back, but stale": (s, id) => s.up.includes(id) && !same(s.heads, s.holding(id).versions),
    "The write was delivered from {nodes}, and its hints were dropped": (s, ids) => logged(/delivered/, ids) && ids.every((id) => !s.holding(id).hintFor.length),
    "{versions} (?:replaces|descends from) {versions}": (s, [name], parents) => follows(s, name, parents),
    "(?:Ada|Ben) added a {key} through {node}": (s, thing, id) => s.versions.some(({ coordinator, name }) => coordinator === id && text(s, name).includes(thing)),
    "Every replica now has {versions}": (s, names) => s.owners.every((id) => names.every((name) => s.holding(id).versions.includes(name))),
    "{node} is no longer a primary replica of {key}": (s, id, key) => key === s.key && !s.owners.includes(id),
    "It has {versions} of .+": (s, names) => s.owners.some((id) => same(names, s.holding(id).versions)),
    "No running node has a hint for {node}": (s, id) => !s.hints.some(({ holder, target }) => target === id && s.up.includes(holder)),
    "The others believe that {node} is down": (s, id) => s.up.every((other) => other === id || s.node(other).beliefs[id].state !== "up"),
    "{node} believes the same of them": (s, id) => Object.values(s.node(id).beliefs).every(({ state }) => state !== "up"),
    "The write waited for {nodes}, and the read waited for {nodes}|(?:With W = \\d, the write|The read was lucky, because the write had) waited for {nodes} only": (s, ...lists) =>
      lists.filter(Boolean).every((ids) => traced((trace) => trace.required === ids.length && replied(trace, ids))),
    "Messages from (?:{nodes}|\\d+ nodes) to {node} take {n} s": (s, ids = [], id, seconds) =>
      ids.every((one) => s.links.some(({ from, to, delayMillis }) => from === one && to === id && delayMillis === seconds * 1000)),
    "Messages from (?:{nodes}|\\d+ nodes) to {node} are slightly delayed too": (s, ids = [], id) => ids.every((one) => s.links.some(({ from, to }) => from === one && to === id)),
    "A shopper will change the cart through {node}, and read it through {node}": (s, a, b) => s.owners.includes(a) && s.owners.includes(b),
    "The read waited for {nodes}, and found {versions}": (s, ids, names) => traced((trace) => replied(trace, ids)) && read((found) => same(found, names)),
    "The read found {versions}: {nodes} took part in both quorums": (s, names, ids) => read((found) => same(found, names)) && s.haveNewest(ids),
    "{node} was stale, so the coordinator updated it, which is called read repair": (s, id) => read((_, { repaired }) => repaired.includes(id)) && s.haveNewest([id]),
    "{n} of 256 partitions would move|The ring would move {n} of 256 partitions \\(\\d+ %\\)": (s, n, other) => moves(n ?? other),
    "They come from {nodes}": (s, ids) => answered(({ moves }) => same(ids, moves.map(({ from }) => from))),
    "(?:All|{n}) of them go to the new node, {node}": (s, n, id) =>
      answered(({ moves }) => moves.every(({ to }) => to === id) || n === sum(moves.filter(({ to }) => to === id).map(({ partitions }) => partitions))),
    "Hash mod {n} would move {n} of 256 partitions \\(\\d+ %\\)": (s, count, n) => count === s.all.length + 1
      && answered(({ owners }) => owners.filter((id, partition) => id !== s.all[partition % count]).length === n),
    "{n} of them would move needlessly from one existing node to another": (s, n) =>
      answered(({ owners }) => owners.filter((id, partition) => (s.all[partition % (s.all.length + 1)] ?? id) !== id).length === n),
    "Node {node} has {n} virtual nodes": (s, id, n) => s.node(id).partitions === n,
    "That is why {node} can take a little load from {n} nodes": (s, id, n) => answered(({ node, moves }) => node === id && moves.length === n),
    "{node} works like any other node": (s, id) => traced(({ entry }) => entry === id),
    "All partitions belong to {nodes}": (s, ids) => same(ids, s.all),

    // The panels.
    "This key has no versions yet": (s) => !s.versions.length,
    "The key is deleted": (s) => s.heads.length && !s.live(s.heads).length,
    "{node}[₀-₉]+ is . with a new counter, .+": (s, id) => entries(s).some(({ node, incarnation }) => node === id && incarnation),
    "↻[₀-₉]* is a write that was retried at another node, .+": (s) => entries(s).some(({ node }) => !node),
    "No node is known to hold any of these versions now": (s) => !s.heads.length,
    "The tombstone {versions} stays for a while, .+": (s, [name]) => s.heads.includes(name) && !s.live(s.heads).length,
    "The next put (?:descends from {versions}, and has|is a blind write: it has) not seen {versions}": (s, _, names) => same(names, s.heads),
    "{versions} is write {n} of .+": (s, [name], n) => s.versions.some((version) => version.name === name && version.dot.counter === n),
    "(?:The vector clock of )?{versions} (?:includes all the others, so it replaces them|is the only version that is left|are concurrent)": (s, names) => same(names, s.heads),
    "A delete removes only the versions that it has seen, so {versions} stays?": (s, names) => same(names, s.live(s.heads)),
    "{versions} has the latest timestamp": (s, [name]) => {
      const at = (one) => s.versions.find((version) => version.name === one).at;
      return s.live(s.heads).every((other) => at(other) <= at(name));
    },
    "{versions} (?:is|are) dropped": (s, names) => s.live(s.heads).filter((name) => !names.includes(name)).length === 1,

    "No writes await handoff": (s) => !s.waiting.length,
    "{node} holds {key} for {node} {key} · waiting for .+": (s, holder, key, target, why) =>
      s.hints.some((hint) => hint.holder === holder && hint.target === target && hint.key === key) && (why === "down") === !s.up.includes(target),
    "{node} holds {n} writes? for {node}": (s, holder, n, target) => counts(s, s.node(holder).hints[target], n),
    "{node} still has to deliver {n} writes? to {node}": (s, holder, n, target) => counts(s, s.node(holder).missedWrites[target], n),

    "Whole ring: (?:running )?replicas (?:agree in all|differ in {n} of) {n} partitions.*": (s, differing = 0, n) => ring().differing.length === differing && ring().compared === n,
    "Whole ring: no two replicas can be compared": () => !ring().compared,
    "{nodes} cannot be reached": (s, ids) => same(ids, s.ids(({ up }) => !up)),
    "They cannot reach each other now": (s) => s.owners.some((a) => s.owners.some((b) => a !== b && !reaches(s, a, b))),
    "{node} has {versions} of {key}, {node} has {versions}": (s, a, ofA, key, b, ofB) => key === s.key && same(ofA, own(s, a)) && same(ofB, own(s, b)),
    "Both have {versions} of {key}": (s, names) => s.owners.filter((id) => same(names, own(s, id))).length >= 2,
    "Both have the same {n} keys": (s, n) => answered(({ keyCount, levels: [[root]] }) => keyCount === n && root.a === root.b),
    "One of {n} keys differs": (s, n) => answered(({ keyCount, keys }) => keyCount === n && keys.filter(({ a, b }) => a !== b).length === 1),
    "{n} hashes are enough to find it": (s, n) => answered(({ levels, keys }) => levels.flat().length + keys.length === n),
    "At [\\d:]+, {node} (?:and {node} compared {n} hashes, and repaired|copied) the (?:one|{n}) keys? .+": (s, a, b, hashes, keys = 1) =>
      answered(({ exchanges }) => exchanges.some((one) => one.a === a && one.keysDiffering === keys && (b ? one.hashesCompared === hashes : one.copied))),
    "With N = 1 there is no other replica to compare with": (s) => s.n === 1,

    "{node} believes that {node} is {key}": (s, id, other, words) => s.node(id).beliefs[other].state === BELIEFS[words],
    "Last change: {node} is {key}": (s, id, words) => s.nodes.some(({ beliefs }) => beliefs[id] && beliefs[id].state === BELIEFS[words]),
    "Last change: {key}": (s, news) => news === (s.members.news || "The cluster has changed"),
    "All nodes know (?:after .+ s|at once)": (s) => s.all.every((id) => s.members.told.some(({ node }) => node === id)),
    "All others know (?:after .+ s|at once)": (s) => agreeing(s).includes(s.all.length - 1),
    "{n} of {n} knows?": (s, n, of) => (of === s.all.length ? s.members.told.filter(({ node }) => s.all.includes(node)).length === n : agreeing(s).includes(n)),
    "{node} notified (?:each of them directly|{n} of them, and gossip reached the rest)": (s, id, n) =>
      tellers(s, id).filter((one) => s.all.includes(one)).length === (n ?? s.members.told.filter(({ node }) => s.all.includes(node)).length - 1),

    "R {n}, W {n}: up to date(?: now)?": isSure,
    "R {n}, W {n}: quorums overlap": (s, r, w) => r + w > s.n,
    "R {n}, W {n}: may be stale": (s, r, w) => r + w <= s.n,
    "R {n}, W {n}: {key} % were stale": (s, r, w, share) => measured(s, (one) => isInForce({ n: s.n, r, w }, { n: one.n, r: one.r, w: one.w }) && isShare(share, one.stale / one.reads)),
    "R . W = {n} is greater than N = {n}, so every read quorum includes .+": (s, total, n) => n === s.n && total > n && isSure(s, n, n),
    "R . W = {n} is greater than N = {n}, so the quorums overlap": (s, total, n) => n === s.n && total > n,
    "R . W = {n} is not greater than N = {n}, so the quorums need not overlap, and reads may be stale": (s, total, n) => n === s.n && total <= n,
    "Measured right after a write, {n} of {n} reads were stale": (s, stale, reads) => measured(s, (one) => one.stale === stale && one.reads === reads),
    "Read latency: median {n} ms, p99 {n} ms": (s, usual, rare) => measured(s, ({ readMicros }) => lasts(readMicros, usual, rare)),
    "Write latency: median {n} ms, p99 {n} ms": (s, usual, rare) => measured(s, ({ writeMicros }) => lasts(writeMicros, usual, rare)),

    // The menu of a node.
    "Menu {node}: . is {key}": (s, id, state) => state === (s.node(id).up ? "up" : s.node(id).paused ? "paused" : "down"),
    "Menu {node}: Has {n} virtual nodes, out of 256 partitions": (s, id, n) => s.node(id).partitions === n,
    "Menu {node}: Holds {n} hints? for other nodes": (s, id, n) => counts(s, sum(Object.values(s.node(id).hints)), n),
    "Menu {node}: Its disk needs {n} ms more for each write": (s, id, millis) => s.node(id).diskDelayMillis === millis,

    // The sequence of a request, and the card of a message.
    "{node}: (?:coordinates, )?stored(?: after {n} ms)?": (s, id) => sent(id, "", "ack"),
    "{node}: responded(?: after {n} ms)?|{node}: responded too late": (s, id, _, late) => sent(id ?? late, "", "answer"),
    "{node}: hint for {nodes}": (s, id, targets) => traced(({ messages }) => messages.some(({ from, what, hintFor }) => from === id && what === "ack" && same(hintFor, targets))),
    "{node}: forwarded it": (s, id) => sent(id, "", "forward"),
    "{node}: no response": (s, id) => traced(({ messages }) => messages.some(({ to, lost }) => to === id && lost)),
    "{node}: (?:waiting for its disk|no response yet)": (s, id) =>
      traced((trace) => trace.messages.some(({ to, what }) => to === id && what === "write") && !replied(trace, [id])),
    "{node}: rejected it|{node} rejects the request": (s, id, other) => sent(id ?? other, "", "refused"),
    "{node}: unreachable": (s, id) => traced(({ messages }) => messages.some(({ hintFor }) => hintFor.includes(id))),
    "{node}: stale, repaired|Read repair: {node} had returned stale data": (s, id, other) => sent("", id ?? other, "repair"),
    "{node}: in sync again": (s, id) => logged(/compared/, [id]),
    "{node}: (?:copied {n} keys?|sent the partition)": (s, id) => logged(/copied/, [id]),
    "you: response after {n} ms": (s, millis) => traced((trace) => took(trace, millis)),
    "you: rejected|The request has failed|Rejected": () => traced(({ ok }) => !ok) || answered(({ status }) => status >= 400),
    "you: outcome unknown|Outcome unknown": () => traced(({ ok, operation }) => !ok && operation !== "get") || answered(({ status, outcome }) => status >= 500 && outcome !== "NOT_APPLIED"),
    "you: succeeded|The result of the read|The write has succeeded": () => traced(({ ok }) => ok) || answered(({ status }) => status === 404),
    "Your {key} request|This was another client’s {key}": (s, own, other) => (own ? user.calls.some(({ url }) => url.startsWith("api/data/")) : traced(({ operation }) => operation === other)),
    "{node} forwards the request to its coordinator, {node}": (s, from, to) => sent(from, to, "forward"),
    "{node} asks for the versions that {node} holds": (s, from, to) => sent(from, to, "read"),
    "{node} is asked to store this(?: as a hint for {nodes})?": (s, id, targets = []) =>
      traced(({ messages }) => messages.some(({ to, what, hintFor }) => to === id && what === "write" && same(hintFor, targets))),
    "{node} (?:has responded|responds with these versions)": (s, id) => sent(id, "", "answer"),
    "{node} has no version of this key": (s, id) => traced(({ messages }) => messages.some(({ from, what, versions }) => from === id && what === "answer" && !versions.length)),
    "{node} acknowledges the write": (s, id) => sent(id, "", "ack"),
    "{node} delivers its hint of {key} to {node}": (s, holder, key, target) => handed(holder, target, key),
    "{node} has stored {key}, so {node} can drop its hint": (s, target, key, holder) => handed(holder, target, key),
    "They compared their Merkle trees: {n} keys? differed": (s, n) => answered(({ keysDiffering, copied }) => keysDiffering === n && !copied),
    "{node} sends the whole partition, {n} keys?, which {node} lacked": (s, from, n, to) => answered(({ a, b, keysDiffering, copied }) => copied && a === to && b === from && keysDiffering === n),
    "Sent after {n} ms": (s, millis) => traced(({ messages }) => messages.some(({ at }) => Math.abs(at / 1000 - millis) <= 0.5)),
    "It took {n} ms": (s, millis) => traced(({ messages }) => messages.some((one) => Math.abs(one.took / 1000 - millis) <= 0.5)),
    "The coordinator was no longer waiting for it|It was lost, or too slow": () => traced(({ messages }) => messages.some(({ lost }) => lost)),
    "This happened {n} times": (s, n) => traced(({ messages }) => messages.filter(({ lost }) => lost).length >= n),
    "The page does not know {n} of its versions": (s, n) => traced(({ messages }) => messages.some(({ versions }) => versions.length >= n)),
    "Carries {versions} {key}": (s, [name], value) =>
      answered(({ versions }) => versions.some((one) => one.name === name && ("value" in one ? one.text : "a tombstone") === value)),

    // The log.
    "Log: {key}": (s, line) => events.some((event) => event.text === line),
  };

  const checks = Object.entries(CLAIMS).map(([template, check]) => ({
    check,
    parts: [...template.matchAll(/\{(\w+)}/g)].map(([, part]) => READERS[part] ?? String),
    pattern: new RegExp(`^(?:${template.replace(/\{(\w+)}/g, (_, part) => PARTS[part])})$`),
  }));

  /** Returns what is wrong with a sentence, which must hold in one of the states; nothing if it does. */
  function judge(sentence, states) {
    const fitting = checks.filter(({ pattern }) => pattern.test(sentence));
    if (!fitting.length) return [`no check: ${sentence}`];
    const holds = ({ pattern, parts, check }, s) => passes(check, s, ...sentence.match(pattern).slice(1).map((part, i) => part && parts[i](part)));
    user.checked++;
    return fitting.some((one) => states.some((s) => holds(one, s))) ? [] : [`not true: ${sentence}`];
  }

  const all = (selector, read) => [...document.querySelectorAll(selector)].map(read);
  const claimed = (node) => (node.matches?.(".lesson, .found") ? "" : node.nodeValue ?? [...node.childNodes].map(claimed).join(""));
  const texts = (selector) => all(selector, claimed);
  const sentences = (list) => list.flatMap((words) => words.split(/[.;?](?: |$)/)).map((sentence) => sentence.trim()).filter(Boolean);
  const isEarlier = () => texts("#said > h2")[0].startsWith("An earlier");
  /** The server's own words, which the page passes on: a refusal, or the line in the log of an earlier request. */
  const isQuoted = (sentence) => answered(({ title, detail, problem = detail }) => title === sentence || problem.includes(sentence))
    || (isEarlier() && events.some((event) => event.text.includes(sentence)));
  let states = [];
  let judged = new Set();
  const reported = new Set();
  user.checked = 0;

  /** While a story or the workload changes the cluster, a state may be gone before the user's next look. */
  (async function sample() {
    if (states.length && (states.at(-1).workload.running || !user.isIdle())) states.push(await look());
    setTimeout(sample, 100);
  })();

  /** Returns what the page says about the present. */
  function readPresent() {
    const isPast = document.body.classList.contains("replaying") || isEarlier();
    const menu = sentences(texts("#menu:popover-open > :is(h3, p)"));
    return [
      ...sentences(texts("#health, #consequence:not(.preview) span, #counts, #score:not([hidden]) > span, #strategy-words, #panel h3, #panel p")),
      ...all(".tunable output", ({ parentElement, className, textContent }) => `Setting ${parentElement.dataset.name} is ${className || textContent}`),
      ...all(isPast ? "#panel .setting" : "#panel .setting, .disc", ({ ariaLabel }) => ariaLabel),
      ...all("#panel .hints li", ({ children }) => [...children].map(({ textContent }) => textContent).join(" ")),
      ...all("#panel .belief[title]", ({ title }) => title.split(":")[0]),
      ...menu.map((sentence) => `Menu ${menu[0][0]}: ${sentence}`),
    ];
  }

  /** Returns what the page says has happened. */
  function readReports() {
    return [
      ...all("#said code", (code) => `Value ${code.parentElement.textContent.trim()}`),
      ...sentences(texts("#said > *, #caption > *, #message:popover-open > p")),
      ...all("#trace > svg", ({ ariaLabel }) => ariaLabel.split("; ").filter((row) => !row.endsWith(": "))).flat(),
      ...all("#message:popover-open .carried", ({ firstChild, lastChild }) => `Carries ${firstChild.textContent} ${lastChild.firstChild.textContent}`),
      ...all(".log li:has(time)", ({ lastChild }) => `Log: ${lastChild.textContent}`),
    ];
  }

  /**
   * Returns the claims that are still untrue after the page has had this long to redraw; each kind is returned once in a run.
   * Those about the present must hold now or, while the workload writes, a moment ago. A report of what has happened must have
   * held at some time since the action before.
   */
  user.untrue = async (millis) => {
    const kind = (finding) => finding.replace(/\b[A-Z]\b|[\d,.]+/g, "");
    let reports, now, recent, wrong;
    await user.until(async () => {
      const present = readPresent();
      // The page shows one of the last states that it was sent. Under writes, a look may never see that state again.
      const lastSent = user.answers.filter(({ nodes, members }) => nodes && members).slice(-3);
      reports = readReports();
      let lines;
      [now, { events: lines }] = await Promise.all([look(), get(`events?after=${events.at(-1)?.id ?? 0}&limit=10000`)]);
      events.push(...lines.reverse());
      states.push(now);
      recent = states.filter(({ at }) => at > now.at - 1000);
      // The server has also sent states to the page, between two looks.
      const withCluster = (cluster) => stateOf({ ...now.parts, cluster });
      const between = since((now.at - states[0].at) / 1000).filter(({ nodes, members }) => nodes && members).map(withCluster);
      wrong = [...present.flatMap((sentence) => judge(sentence, now.workload.running ? [...recent, ...lastSent.map(withCluster)] : [now])),
        ...reports.filter((sentence) => !judged.has(sentence)).flatMap((sentence) => judge(sentence, [...states, ...between]).filter(() => !isQuoted(sentence)))]
        .filter((finding) => !reported.has(kind(finding)));
      return wrong.every((finding) => finding.startsWith("no check"));
    }, millis);
    [states, judged] = [recent, new Set(reports)];
    for (const finding of wrong) reported.add(kind(finding));
    const { key, config, owners, up, waiting, heads, holding, members, links } = now;
    const state = { key, config, owners, all: now.all, up, waiting: [...new Set(waiting)], heads, held: now.all.map(holding), links, members,
      versions: now.versions.slice(-10).map(({ name, coordinator, value }) => ({ name, coordinator, value })) };
    return wrong.map((finding) => `${finding} ${JSON.stringify(state)}`);
  };
})();
