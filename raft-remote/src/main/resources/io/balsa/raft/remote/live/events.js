const MOST = 80;
const WITHOUT_WORTH = new Set(["leader_elected", "term_changed", "node_starting", "node_stopping"]);

const PERSONS = {
  pause: "You paused",
  continue: "You resumed",
  kill: "You killed",
  restart: "You restarted",
  cut: "You partitioned",
  heal: "You reconnected",
};
const FAULTS = { pause: "paused", kill: "killed", cut: "partitioned" };

/** What happened, newest first, in sentences. */
export class Events {
  constructor(list, cluster) {
    this.list = list;
    this.cluster = cluster;
    this.seen = new Set();
    this.leader = 0; // according to the events, which a new browser receives long after they happened
    this.disturbed = null; // the fault that the leader suffers
  }

  clear() {
    this.list.replaceChildren();
    this.seen.clear();
    this.leader = 0;
    this.disturbed = null;
  }

  take(event) {
    const sentence = this.sentence(event);
    const id = `${event.node} ${event.time} ${event.name} ${event.fields.member_id}`;
    if (!sentence || this.seen.has(id)) return;
    this.seen.add(id);
    const item = document.createElement("li");
    item.dataset.event = event.name;
    item.dataset.node = event.node;
    item.dataset.time = event.time;
    if (event.fields.index) item.dataset.index = event.fields.index;
    item.className = event.level;
    const time = item.appendChild(document.createElement("time"));
    time.dateTime = new Date(event.time).toISOString();
    time.textContent = clock(event.time);
    item.append(sentence);
    const after = [...this.list.children].find((other) => Number(other.dataset.time) <= event.time);
    this.list.insertBefore(item, after ?? null);
    while (this.list.children.length > MOST) this.list.lastChild.remove();
  }

  sentence({ node, name, level, time, fields }) {
    if (WITHOUT_WORTH.has(name)) return "";
    const who = `Node ${node}`;
    if (level === "person") {
      if (name === "written") return `You wrote ${fields.key} = ${fields.value}: entry ${fields.index}, in ${millis(fields.duration)}`;
      if (name === "write_failed") return `You tried to write ${fields.key} = ${fields.value}: ${fields.error}`;
      if (node === this.leader) this.disturbed = FAULTS[name] && { time, words: `node ${node} was ${FAULTS[name]}` };
      return `${PERSONS[name] ?? name} node ${node}`;
    }
    switch (name) {
      case "state_changed": return fields.old_state === "LEADER" ? `${who} steps down`
        : fields.new_state === "PRE_CANDIDATE" ? `${who} starts a pre-vote` : "";
      case "leader_changed": // in the demonstration, the winner reports it
        return this.cluster.page.mode === "server" && fields.new_leader && fields.new_leader !== node
          ? `${who} follows node ${fields.new_leader}` : "";
      case "election_started": return `${who} starts an election in term ${fields.term}`;
      case "election_won": return `${who} leads term ${fields.term}, with ${fields.vote_count} votes${this.since(node, time)}`;
      case "election_lost": return `${who} loses the election in term ${fields.term}: ${fields.reason}`;
      case "vote_granted": return fields.candidate_id === node ? "" : `${who} votes for node ${fields.candidate_id} in term ${fields.term}`;
      case "vote_denied": return `${who} refuses its vote to node ${fields.candidate_id}: ${fields.reason}`;
      case "node_started": return `${who} has started`;
      case "node_stopped": return `${who} has stopped`;
      case "snapshot_created": return `${who} has a snapshot up to entry ${fields.index}`;
      case "snapshot_applied": return `${who} was restored from a snapshot up to entry ${fields.index}`;
      case "member_added": return `${who}: node ${fields.member_id} was added`;
      case "member_removed": return `${who}: node ${fields.member_id} was removed`;
      case "member_decision": return `${who} decides to ${fields.action} node ${fields.member_id}: ${fields.reason}`;
      case "warning": return `${who}: ${fields.message}`;
      case "error": return `${who}: ${fields.error}`;
      default: return "";
    }
  }

  /** How long nobody could write, after what somebody did. */
  since(winner, time) {
    const cause = this.disturbed;
    this.leader = winner;
    this.disturbed = null;
    return cause && time > cause.time ? `, ${millis(time - cause.time)} after ${cause.words}` : "";
  }
}

function clock(time) {
  const date = new Date(time);
  const two = (number) => String(number).padStart(2, "0");
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${String(date.getMilliseconds()).padStart(3, "0")}`;
}

function millis(time) {
  return time < 10 ? `${time.toFixed(1)} ms` : `${Math.round(time)} ms`;
}
