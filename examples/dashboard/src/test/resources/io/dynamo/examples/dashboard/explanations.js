// The sentences of the page that teach, ask or advise, by their beginnings. They hold in every state of the cluster, so claims.js has no check for them.
(() => {
  const BEGINNINGS = [
    // Stories, in their order.
    "Machines fail", "No write may be lost with them", "Write a key, kill a node", "A key’s owners lead", "Which nodes will take the next one", "A sloppy quorum:",
    "Two people change the same thing", "Who wins", "This is Figure 3", "Its vector clock records", "No wall clock", "It keeps the sibling with the latest",
    "The other writer was told", "The application decides",
    "A network partition splits the cluster", "Two shoppers add", "Next, the links", "This is why Amazon built it", "It has the items of the versions that were merged",
    "The fewer nodes a request waits for", "What does that cost", "One person changes a price", "While the network is fast", "With R = W = 1 that is luck",
    "What if the node that keeps a hint", "Then no node remembers", "How do you find one old key", "If . lives until", "It will not$", "Nodes do this all the time",
    "No node is in charge of knowing", "Each one finds out for itself", "A failure detector cannot tell", "No one had to tell them", "Each asks again by itself",
    "One node has news", "How do all the others learn it", "No server is in charge", "The news here is", "That is quick, but", "A node that knows passes it on",
    "Gossip needs no particular link",
    "Which node keeps a key", "Why not hash mod", "It spreads keys evenly", "The trouble begins", "They stand out on the ring", "The other keys keep their first owner",
    "Each is a virtual node",
    "The cluster needs one more node", "How much has to move", "Only its share", "That is what consistent hashing is for", "The members change one at a time",
    "It copied its partitions before", "Until then the old owners did", "Every node knows the way",
    "One cart, two shoppers", "Needs two regions",
    "The log says why", "The table shows", "Reset starts the story again",

    // Beside the ring.
    "The next N nodes clockwise", "In slow motion$", "Keep writing in the background", "The nodes must agree on it", "They wait a few seconds for writes",
    "Owners can compare only while", "They lie in the same partition", "Each second, each node",

    // The panels.
    "The first put makes v1", "That will make a second branch", "Each version also remembers", "To make a conflict", "A dot (only )?numbers a write", "With a dot of its own",
    "The siblings side by side", "All fields and items", "the largest number",
    "They are handed over as soon as", "When a node is down, a fallback", "Kill one, and put",
    "Whole ring: asking the nodes", "The next comparison of their trees", "Comparing one hash is enough",
    "News$", "What each node .row. believes", "To measure a setting",
    "Each of your actions appears here", "cluster is a LocalCluster", "Actions without Java",
  ];
  const pattern = new RegExp(`^(?:${BEGINNINGS.join("|")})`);
  window.user.isExplanation = (sentence) => pattern.test(sentence);
})();
