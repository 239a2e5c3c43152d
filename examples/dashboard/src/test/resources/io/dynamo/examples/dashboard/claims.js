// Checks what the page says against the REST API, for RandomUserIT. It shares no code with the page.
// A sentence that names a node, a version or a number is a claim, and a claim without a check here fails the test.
(() => {
  const { user } = window;
  const PARTS = { nodes: "([A-Z](?:, [A-Z])*(?: and [A-Z])?)", node: "([A-Z])", versions: "(v\\d+(?:,? v\\d+)*(?: and v\\d+)?|nothing|no version)", n: "([\\d,.]+)", key: "(.+)" };
  const READERS = { nodes: (text) => text.match(/\b[A-Z]\b/g), versions: (text) => text.match(/v\d+/g) ?? [], n: (text) => Number(text.replaceAll(",", "")) };
  const same = (a, b) => [...new Set(a)].sort().join() === [...new Set(b)].sort().join();
  const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

  const get = (url) => user.send(`api/${url}`).then((response) => response.json());
  const lists = new Map();
  let events = [];
  /** The fewest nodes that an acknowledged background write had to be on. Only the removal of as many dead nodes may lose it. */
  let fewestCopies = Infinity;
  user.mayHaveLost = () => user.removedWhileDown >= fewestCopies;

  /** Reads the state of the cluster, and of the key that the page shows. */
  async function look() {
    const key = new URLSearchParams(location.hash.slice(1)).get("key") ?? "cart_42";
    const path = encodeURIComponent(key.replace(/^~*\.\.?$/, "~$&"));
    const [cluster, place, history, workload] = await Promise.all(["cluster", `ring/key/${path}`, `versions/${path}`, "workload"]
      .map(get));
    const { nodes, links, hints, config } = cluster;
    // While no node runs, the last known place holds.
    const list = place.preferenceList ?? lists.get(key) ?? [];
    lists.set(key, list);
    const ids = (test) => nodes.filter(test).map(({ id }) => id);
    const names = (dots = []) => (history.versions ?? []).filter(({ id }) => dots.includes(id)).map(({ name }) => name);
    const holding = (id) => ({ versions: names(history.holdings?.[id]?.versions), hintFor: history.holdings?.[id]?.hintFor ?? [] });
    const heads = names(history.heads);
    const live = (some) => some.filter((name) => history.versions.some((version) => version.name === name && "value" in version));
    const waiting = [...hints.map(({ target }) => target), ...nodes.flatMap((node) => Object.entries({ ...node.missedWrites, ...node.hints })).filter(([, n]) => n).map(([id]) => id)];
    fewestCopies = Math.min(fewestCopies, workload.running ? config.w : workload.acknowledged ? config.n : Infinity);
    return { ...cluster, ...config, key, workload, at: performance.now(), ids, names, holding, heads, live, waiting,
      versions: history.versions ?? [], all: ids(() => true), up: ids(({ up }) => up), owners: list.slice(0, config.n),
      node: (id) => nodes.find((node) => node.id === id),
      isCut: (a, b) => links.some(({ from, to, cut }) => cut && same([from, to], [a, b])),
      haveNewest: (some) => some.every((id) => heads.some((name) => holding(id).versions.includes(name))) };
  }

  const answered = (test) => user.answers.findLast((answer) => { try { return test(answer); } catch { return false; } });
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
  const isSure = (s, r, w) => r + w > s.n && !s.waiting.length && (isWhole(s) || s.all.length <= s.n)
    && s.live(s.heads).every((name) => lacking(s, name) < r && s.up.some((id) => s.holding(id).versions.includes(name)));
  /** While the workload writes, a count has changed by the time that it is checked. */
  const counts = (s, real, n) => (s.workload.running ? real > 0 : real === n);
  const ring = () => user.answers.findLast((answer) => answer.ring).ring;
  const forecast = (test) => answered((settings) => settings.some(test));
  const lasts = ({ median, p99 }, usual, rare) => Math.abs(median / 1000 - usual) <= 0.5 && Math.abs(p99 / 1000 - rare) <= 0.5;
  const isShare = (text, share) => (text === "<0.1" ? share < 0.001 : Math.abs(share * 100 - text) <= 0.5);
  /** For each node and each belief about it, how many others have that belief. */
  const agreeing = (s) => s.all.flatMap((id) => Object.values(BELIEFS).map((state) => s.nodes.filter(({ beliefs }) => beliefs[id]?.state === state).length));
  const BELIEFS = { up: "up", silent: "suspected", "out of reach": "unreachable", "being asked": "probing" };

  /** Each claim with its check, which gets the state and the parts in braces. */
  const CLAIMS = {
    // The top of the page.
    "All {n} nodes are up": (s, n) => s.up.length === n && s.all.length === n && !s.links.length && !s.waiting.length,
    "{nodes} (?:is|are) down": (s, ids) => ids.every((id) => s.node(id) && !s.node(id).up),
    "{nodes} (?:is|are) paused": (s, ids) => same(ids, s.ids(({ paused }) => paused)),
    "{n} links? (?:is|are) cut": (s, n) => n === sum(s.all.map((a) => s.all.filter((b) => a < b && s.isCut(a, b)).length)),
    "Some links are bad": (s) => s.links.some(({ cut }) => !cut),
    "{nodes} (?:has a slow disk|have slow disks)": (s, ids) => same(ids, s.ids(({ diskDelayMillis }) => diskDelayMillis)),
    "At least {n} writes? waits? for {nodes}": (s, n, ids) => same(ids, s.waiting),
    "{n} writes? waits? for {nodes}": (s, n, ids) => same(ids, s.waiting) && (s.workload.running || n >= new Set(s.hints.map(({ key }) => key)).size),
    "(?:{node} is (?:joining|leaving)|The ring is changing)(?:, and waits for {nodes})?(?:, [\\d,]+ cop(?:y|ies) to check)?": (s, id, awaited = []) =>
      s.members.change.startsWith(id ?? "The ring") && awaited.every((one) => !s.up.includes(one) || s.all.some((other) => s.isCut(one, other))),
    "A read always finds the last write|Now a read finds the last write": (s) => isSure(s, s.r, s.w),
    "A read can miss the last write|Expect .+ % of next reads to be old": (s) => s.r + s.w <= s.n,
    "A read can miss what waits for {node}": (s, id) => same([id], s.waiting),
    "A read can miss {versions}": (s, [name]) => lacking(s, name) >= s.r,
    "No running node has {versions}": (s, [name]) => !s.up.some((id) => s.holding(id).versions.includes(name)),
    "Works with {n} of {n} owners down": (s, spare, n) => n === s.n && spare === s.n - Math.max(s.r, s.w),
    "Needs all {n} owners, or stand-ins": (s, n) => n === s.n && n === Math.max(s.r, s.w),
    "{n} of the key’s {n} owners (?:is|are) down": (s, down, n) => n === s.n && down === s.owners.filter((id) => !s.up.includes(id)).length,
    "Too few nodes run to .+": (s) => s.up.length < Math.max(s.r, s.w),
    "{n} of {n} reads old, {n} ms each": (s, stale, reads) => stale <= s.workload.measured.stale && reads <= s.workload.measured.reads,
    "{n} written(?:, {n} refused)?, (?:{n} found, {n} lost|checked after healing)": (s, n, _refused, _found, lost) =>
      (s.workload.running ? n <= s.workload.acknowledged : n === s.workload.acknowledged) && (!lost || user.mayHaveLost()),
    "Setting {n} {n} {n}": (s, n, r, w) => n === s.n && r === s.r && w === s.w,
    "Node {node}, (?:up|down)(?:, holds (?:{versions}|\\d+ versions|.+ for .+))?": (s, id, names) => !names || same(names, s.holding(id).versions),

    // Requests.
    "{nodes} (?:will keep|keeps?) {key}": (s, ids, key) => s.key.startsWith(key) && ids.every((id) => s.owners.includes(id)),
    "(?:The tombstone )?{versions} is stored on {nodes}": (s, [name], ids) => written(name, (answer) => same(ids, copies(answer, false))) || s.haveNewest(ids),
    "(?:The tombstone )?{versions} has reached no owner": (s, [name]) => written(name, (answer) => !copies(answer, false).length),
    "(?:The tombstone )?{versions} is stored(?: as well)?": (s, [name]) => written(name, () => true),
    "The write is stored on {nodes}": (s, ids) => answered((answer) => same(ids, copies(answer, false))),
    "The read found {n} versions": (s, n) => read((found) => found.length === n),
    "{nodes} stored it": (s, ids) => logged(/stored it/, ids),
    "{nodes} keeps? it for {nodes}": (s, holders, targets) => answered((answer) => same(holders, copies(answer, true))
      && targets.every((id) => answer.replicas.some(({ hintFor }) => hintFor?.includes(id)))),
    "Answered after {n} ms, when {nodes} had it": (s, millis, ids) => traced((trace) => took(trace, millis) && replied(trace, ids) && ids.length >= trace.required),
    "In slow motion: it really took {n} ms": (s, millis) => traced((trace) => took(trace, millis)) || s.key.startsWith("load-"),
    "The read found {versions}(?:, which have not seen each other|: the key is deleted)?": (s, names) => read((found) => same(found, names)),
    "The read found {versions}, and missed {versions}": (s, names, missed) => read((found) => same(found, names) && !missed.some((name) => found.includes(name))),
    "Value {versions} {key}": (s, [name], value) => read((_, { siblings }) => siblings.some((one) => one.version === name && JSON.stringify(one.value) === value)),
    "An earlier {key}, at [\\d:]+": (s, kind) => traced(({ operation }) => operation === kind),
    "{nodes} answered(?:, .+ stand-ins?)?": (s, ids) => traced((trace) => trace.operation === "get" && replied(trace, ids)) || (s.workload.acknowledged && logged(/answered/, ids)),
    "Read repair sends {nodes} what was missing": (s, ids) => read((_, { repaired }) => same(ids, repaired)),

    // Faults and repairs.
    "{node} (?:is back|still runs)": (s, id) => s.up.includes(id),
    "{node} is not back": (s, id) => !s.up.includes(id),
    "It was one of the {n} that keep {key}": (s, n, key) => n === s.n && s.key.startsWith(key),
    "It was keeping {key} for {nodes}": (s, key, ids) => s.all.some((id) => same(ids, s.holding(id).hintFor)),
    "{n} hints were handed over to it": (s, n) => answered(({ hintsDelivered }) => hintsDelivered === n),
    "A write for it is at {nodes}, which cannot be reached": (s, ids) => ids.every((id) => s.hints.some(({ holder }) => holder === id)),
    "The link between {node} and {node} is cut": (s, a, b) => s.isCut(a, b),
    "The link between {node} and {node} works again": (s, a, b) => !s.isCut(a, b),
    "{nodes} cannot reach the others": (s, ids) => ids.every((a) => s.all.every((b) => ids.includes(b) || s.isCut(a, b))),
    "Everything works again": isWhole,
    "{nodes} handed (?:a write|\\d+ writes) over|(?:It was|They were) kept until {nodes} could be reached again": (s, from, to) => logged(/hand/, from ?? to),
    "{nodes} found \\d+ keys? that differed, and repaired (?:it|them)": (s, ids) => logged(/differ|repair/, ids),
    "{node} copied \\d+ keys? from {node}": (s, to, from) => logged(/cop/, [to, from]),

    // Members and news.
    "{node} (?:has joined|is still there|could not leave)": (s, id) => s.all.includes(id),
    "{node} (?:has left|could not join)": (s, id) => !s.all.includes(id),
    "It (?:takes|has taken) {n} of 256 partitions(?:, some from each node)?": (s, n) => moves(n),
    "{nodes} take over its {n} of 256 partitions": (s, ids, n) => moves(n) && answered(({ moves }) => same(ids, moves.map(({ to }) => to))),
    "{node} has changed R to {n}, and announced it to no one": (s, id, r) => s.r === r || s.members.news.includes(String(r)),
    "(?:All|{n} of) {n} nodes heard the news within {n} s": (s, some, all) => all === s.all.length && s.members.told.length >= (some ?? all),
    "{n} knew after {n} s(?:, \\d+ after [\\d.]+ s)*": (s, n, seconds) => s.members.told.filter(({ at }) => at - Math.min(...s.members.told.map((one) => one.at)) <= seconds * 1000).length === n,
    "{node} itself told {n} of the {n} others": (s, id, n, others) => tellers(s, id).length === n && others === s.all.length - 1,
    "{node} heard it from {node}": (s, id, by) => tellers(s, by).includes(id),
    "{node} has not heard it yet": (s, id) => !s.members.told.some(({ node }) => node === id),
    "{node} told (?:{nodes}|no one)": (s, id, ids = []) => same(ids, tellers(s, id)),

    // Stories.
    "{node}, the coordinator, answered when {n} had the write": (s, id, w) => traced(({ coordinator, required }) => coordinator === id && required === w),
    "{nodes} (?:still ha(?:s|ve) a copy|ha(?:s|ve) the new version)": (s, ids) => s.haveNewest(ids),
    "The (?:cart|write) is on {nodes}|By now it is on {nodes}": (s, ids, others) => s.haveNewest(ids ?? others),
    "A write waits for W = {n}": (s, w) => w === s.w,
    "Too few nodes are left for W = {n}": (s, w) => w === s.w && s.up.length < w,
    "{nodes} lacks? a write": (s, ids) => ids.every((id) => !same(s.heads, s.holding(id).versions)),
    "Only {versions} is left": (s, names) => same(names, s.live(s.heads)),
    "A running node keeps a write for {node}": (s, id) => s.waiting.includes(id),
    "No link to {node} is slow": (s, id) => !s.links.some(({ to, delayMillis }) => to === id && delayMillis > 100),
    "{node} stands in for {nodes}": (s, holder, ids) => ids.every((id) => holdsHint(s, holder, id)),
    "{node} keeps {versions} for {nodes}": (s, holder, [name], [target]) => holdsHint(s, holder, target) && s.holding(holder).versions.includes(name),
    "Its note “for {nodes}” is the hint": (s, ids) => ids.every((id) => s.waiting.includes(id)),
    "Needs at least {n} nodes": (s, n) => s.all.length < n,
    "{nodes} stands? in for owners that are out of reach: .+": (s, ids) => ids.every((id) => s.holding(id).hintFor.length),
    "{node} has missed nothing|{node} is back, and up to date": (s, id, other) => s.haveNewest([id ?? other]),
    "{node} is back, (?:with an old version|and lacks the last write)": (s, id) => s.up.includes(id) && !same(s.heads, s.holding(id).versions),
    "Hinted handoff: {node} handed the write over when it reached {node} again, .+": (s, holder, id) => s.haveNewest([id]) && !holdsHint(s, holder, id),
    "{versions} (?:replaces|continues from) {versions}(?: as well)?": (s, [name], parents) => follows(s, name, parents),
    "It adds a frame, through {node}": (s, id) => s.versions.some(({ coordinator, value }) => coordinator === id && JSON.stringify(value).includes("frame")),
    "The second person still looks at {versions}": (s, names) => s.versions.some(({ name }) => follows(s, name, names)),
    "{versions} have not seen each other, .+": (s, names) => names.length > 1 && same(names, s.live(s.heads)),
    "Every owner holds {versions} now": (s, names) => s.owners.every((id) => names.every((name) => s.holding(id).versions.includes(name))),
    "It holds {versions}(?: of .+)?": (s, names) => s.owners.some((id) => same(names, s.holding(id).versions)),
    "No (?:running )?node keeps (?:a write|it) for {node}": (s, id) => !s.hints.some(({ holder, target }) => target === id && s.up.includes(holder)),
    "The others believe that {node} is down": (s, id) => s.up.every((other) => other === id || s.node(other).beliefs[id].state !== "up"),
    "{node} believes the same of them": (s, id) => Object.values(s.node(id).beliefs).every(({ state }) => state !== "up"),
    "The write waited for {nodes}(?: only|, the read for {nodes})|It was luck: the write waited for {nodes} only": (s, ...lists) =>
      lists.filter(Boolean).every((ids) => traced((trace) => trace.required === ids.length && replied(trace, ids))),
    "Messages from (?:{nodes}|\\d+ nodes) to {node} take {n} s": (s, ids = [], id, seconds) =>
      ids.every((one) => s.links.some(({ from, to, delayMillis }) => from === one && to === id && delayMillis === seconds * 1000)),
    "From {node}, the way to (?:{nodes}|\\d+ nodes) is a little slow too": (s, id, ids = []) => ids.every((one) => s.links.some(({ from, to }) => from === id && to === one)),
    "The writer uses {node}, the reader {node}": (s, a, b) => s.owners.includes(a) && s.owners.includes(b),
    "The read asked {nodes}, and found {versions}": (s, ids, names) => traced((trace) => replied(trace, ids)) && read((found) => same(found, names)),
    "The read found {versions}: {nodes} took part in both": (s, names, ids) => read((found) => same(found, names)) && s.haveNewest(ids),
    "{node} was behind, and got it by read repair": (s, id) => read((_, { repaired }) => repaired.includes(id)) && s.haveNewest([id]),
    "{n} of 256 partitions would move|The ring would move {n} of 256 partitions \\(\\d+ %\\)": (s, n, other) => moves(n ?? other),
    "They come from {nodes}: .+": (s, ids) => answered(({ moves }) => same(ids, moves.map(({ from }) => from))),
    "(?:All|{n}) of them go to {node}": (s, n, id) =>
      answered(({ moves }) => moves.every(({ to }) => to === id) || n === sum(moves.filter(({ to }) => to === id).map(({ partitions }) => partitions))),
    "Hash mod {n} would move {n} of 256 partitions \\(\\d+ %\\)": (s, count, n) => count === s.all.length + 1
      && answered(({ owners }) => owners.filter((id, partition) => id !== s.all[partition % count]).length === n),
    "{n} of them would only go from one old node to another": (s, n) =>
      answered(({ owners }) => owners.filter((id, partition) => (s.all[partition % (s.all.length + 1)] ?? id) !== id).length === n),
    "{node} stands at {n} places on the ring": (s, id, n) => s.node(id).partitions === n,
    "That is why {node} can take a little from {n} nodes, .+": (s, id, n) => answered(({ node, moves }) => node === id && moves.length === n),
    "{node} works like any other node": (s, id) => traced(({ entry }) => entry === id),
    "Its partitions belong to {nodes}": (s, ids) => same(ids, s.all),

    // The panels.
    "No versions yet": (s) => !s.versions.length,
    "No node is known to hold any of these versions now": (s) => !s.heads.length,
    "The tombstone {versions} stays for a while, .+": (s, [name]) => s.heads.includes(name) && !s.live(s.heads).length,
    "The next put (?:continues from {versions}, and has|replaces nothing: it has) not seen {versions}": (s, _, names) => same(names, s.heads),
    "{versions} is write {n} of .+": (s, [name], n) => s.versions.some((version) => version.name === name && version.dot.counter === n),
    "{versions} (?:has seen all the others, so it replaces them|is the only version that is left|have not seen each other)": (s, names) => same(names, s.heads),
    "A delete removes only what it had seen, so {versions} stays?": (s, names) => same(names, s.live(s.heads)),
    "{versions} has the latest timestamp": (s, [name]) => {
      const at = (one) => s.versions.find((version) => version.name === one).at;
      return s.live(s.heads).every((other) => at(other) <= at(name));
    },
    "{versions} (?:is|are) dropped": (s, names) => s.live(s.heads).filter((name) => !names.includes(name)).length === 1,

    "Nothing waits": (s) => !s.waiting.length,
    "{node} keeps {key} for {node} {key} · waiting for .+": (s, holder, key, target, why) =>
      s.hints.some((hint) => hint.holder === holder && hint.target === target && hint.key === key) && (why === "down") === !s.up.includes(target),
    "{node} keeps {n} writes? for {node}": (s, holder, n, target) => counts(s, s.node(holder).hints[target], n),
    "{node} still has to send {n} writes? to {node}": (s, holder, n, target) => counts(s, s.node(holder).missedWrites[target], n),

    "Whole ring: replicas (?:agree in all|differ in {n} of) {n} partitions.*": (s, differing = 0, n) => ring().differing.length === differing && ring().compared === n,
    "{nodes} cannot be asked": (s, ids) => same(ids, s.ids(({ up }) => !up)),
    "{node} has {versions} of {key}, {node} has {versions}": (s, a, ofA, key, b, ofB) => key === s.key && same(ofA, own(s, a)) && same(ofB, own(s, b)),
    "Both have {versions} of {key}": (s, names) => s.owners.filter((id) => same(names, own(s, id))).length >= 2,
    "Both have the same {n} keys": (s, n) => answered(({ keyCount, levels: [[root]] }) => keyCount === n && root.a === root.b),
    "One of {n} keys differs": (s, n) => answered(({ keyCount, keys }) => keyCount === n && keys.filter(({ a, b }) => a !== b).length === 1),
    "{n} hashes are enough to find it": (s, n) => answered(({ levels, keys }) => levels.flat().length + keys.length === n),
    "At [\\d:]+, {node} (?:and {node} compared {n} hashes, and repaired|copied) the (?:one|{n}) keys? .+": (s, a, b, hashes, keys = 1) =>
      answered(({ exchanges }) => exchanges.some((one) => one.a === a && one.keysDiffering === keys && (b ? one.hashesCompared === hashes : one.copied))),
    "With N = 1 there is no other replica to compare with": (s) => s.n === 1,

    "{node} believes that {node} is {key}": (s, id, other, words) => s.node(id).beliefs[other].state === BELIEFS[words],
    "Last news: {node} is {key}": (s, id, words) => s.nodes.some(({ beliefs }) => beliefs[id] && beliefs[id].state === BELIEFS[words]),
    "Last news: {key}": (s, news) => news === (s.members.news || "The cluster has changed"),
    "All know (?:after .+ s|at once)": (s) => s.all.every((id) => s.members.told.some(({ node }) => node === id)),
    "All others know (?:after .+ s|at once)": (s) => agreeing(s).includes(s.all.length - 1),
    "{n} of {n} knows?": (s, n, of) => (of === s.all.length ? s.members.told.filter(({ node }) => s.all.includes(node)).length === n : agreeing(s).includes(n)),
    "{node} told (?:each of them itself|{n} of them, and they told the rest)": (s, id, n) =>
      tellers(s, id).filter((one) => s.all.includes(one)).length === (n ?? s.members.told.filter(({ node }) => s.all.includes(node)).length - 1),

    "R {n}, W {n}: (?:always new|new now)": isSure,
    "R {n}, W {n}: can be old": (s, r, w) => !isSure(s, r, w),
    "R {n}, W {n}: {key} % old": (s, r, w, share) => r + w <= s.n && forecast((one) => one.n === s.n && one.r === r && one.w === w && isShare(share, one.stale)),
    "R . W = {n} is more than N = {n}: whichever nodes answer a read now, .+": (s, total, n) => n === s.n && total > n && isSure(s, n, n),
    "R . W = {n} is (?:not more than N = {n}: |more than N = {n}, but )a read can miss .+": (s, total, n, other) => (n ? n === s.n && total <= n : other === s.n && total > other),
    "Right after it, {key} % do": (s, share) => forecast(({ stale }) => isShare(share, stale)),
    "(?:A read|a write) (?:needs all|works with \\d+ of) {n} owners.*": (s, n) => n === s.n,
    "Measured: of the reads right after a write, {n} of {n} were old": (s, stale, reads) => stale <= s.workload.measured.stale && reads <= s.workload.measured.reads,
    "(?:A read took|Expected, by how long messages take: a read takes|a write) {n} ms, one in a hundred more than {n} ms": (s, usual, rare) => {
      const fits = ({ readMicros, writeMicros }) => lasts(readMicros, usual, rare) || lasts(writeMicros, usual, rare);
      return s.workload.running || forecast(fits) || fits(s.workload.measured);
    },
  };

  /** What has a name or a number in it, and says nothing about the cluster. */
  const NO_CLAIM = /^(This is Figure|The news here|If [A-Z] lives until|With R . W|(Get|Put|Delete) |More keys join|It knows the way|It does not keep|The first put makes)/;

  const checks = Object.entries(CLAIMS).map(([template, check]) => ({
    check,
    parts: [...template.matchAll(/\{(\w+)}/g)].map(([, part]) => READERS[part] ?? String),
    pattern: new RegExp(`^(?:${template.replace(/\{(\w+)}/g, (_, part) => PARTS[part])})$`),
  }));

  /** Returns what is wrong with a sentence, which must hold in one of the states; nothing if it does. */
  function judge(sentence, states) {
    const fitting = checks.filter(({ pattern }) => pattern.test(sentence));
    if (!fitting.length) return /(?<!^)\b[A-Z]\b|^[B-Z]\b|\d|undefined|NaN|\bnull\b|  | [,;]/.test(sentence) && !NO_CLAIM.test(sentence) ? [`no check: ${sentence}`] : [];
    const holds = ({ pattern, parts, check }, s) => check(s, ...sentence.match(pattern).slice(1).map((text, i) => text && parts[i](text)));
    user.checked++;
    return fitting.some((one) => states.some((s) => { try { return holds(one, s); } catch { return false; } })) ? [] : [`not true: ${sentence}`];
  }

  const texts = (selector) => [...document.querySelectorAll(selector)].map((element) => element.textContent);
  const sentences = (list) => list.flatMap((text) => text.split(/[.;?](?: |$)/)).filter(Boolean);
  /** The server's own words, which the page passes on. */
  const isQuoted = (sentence) => answered(({ detail }) => detail?.includes(sentence.replace("The nodes say: ", ""))) || events.some(({ text }) => text.includes(sentence));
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
    const all = (selector, read) => [...document.querySelectorAll(selector)].map(read);
    const isPast = document.body.classList.contains("replaying") || texts("#said > h2")[0].startsWith("An earlier");
    return [
      ...sentences(texts("#health, #consequence:not(.preview) span, #counts, #strategy-words, #panel h3, #panel p:not(.footnote, .code p)")),
      `Setting ${texts(".tunable output").join(" ")}`,
      ...all(isPast ? "#panel .setting" : "#panel .setting, .disc", ({ ariaLabel }) => ariaLabel),
      ...all("#panel .hints li", ({ children }) => [...children].map(({ textContent }) => textContent).join(" ")),
      ...all("#panel .belief[title]", ({ title }) => title.split(":")[0]),
    ];
  }

  /** Returns what the page says has happened. */
  function readReports() {
    const said = document.querySelector("#said > p");
    const values = [...said.querySelectorAll("code")].map((code) => `Value ${code.parentElement.textContent.trim()}`);
    return [...values, ...sentences([...texts("#said > h2, #caption > *"), said.lastChild?.nodeValue ?? ""])];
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
      reports = readReports();
      [now, { events }] = await Promise.all([look(), get("events?limit=400")]);
      states.push(now);
      recent = states.filter(({ at }) => at > now.at - 1000);
      wrong = [...present.flatMap((sentence) => judge(sentence, now.workload.running ? recent : [now])),
        ...reports.filter((sentence) => !judged.has(sentence) && !isQuoted(sentence)).flatMap((sentence) => judge(sentence, states))]
        .filter((finding) => !reported.has(kind(finding)));
      return wrong.every((finding) => finding.startsWith("no check"));
    }, millis);
    [states, judged] = [recent, new Set(reports)];
    for (const finding of wrong) reported.add(kind(finding));
    const { key, config, owners, all, up, waiting, heads, holding, members } = now;
    return wrong.map((finding) => `${finding} ${JSON.stringify({ key, config, owners, all, up, waiting: [...new Set(waiting)], heads, held: all.map(holding), members })}`);
  };
})();
