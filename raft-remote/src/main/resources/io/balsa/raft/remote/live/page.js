import { Charts } from "./charts.js";
import { Cluster } from "./cluster.js";
import { Diagram } from "./diagram.js";
import { Events } from "./events.js";
import { Logs } from "./logs.js";
import { follow } from "./stream.js";

const find = (id) => document.getElementById(id);
const urlOf = (path) => new URL(path, location.origin + location.pathname); // fetch refuses a base URL with credentials
const cluster = new Cluster();
const diagram = new Diagram(find("diagram"), cluster);
const logs = new Logs(find("servers"), cluster, order);
const charts = new Charts(find("charts"), cluster);
const events = new Events(find("events"), cluster);

const takes = {
  page(message) { // the first thing that a stream tells
    cluster.clear();
    charts.clear();
    events.clear();
    cluster.page = message;
    setConnection("live", true);
    const isDemo = message.mode === "demo";
    setText("whose", isDemo ? "demonstration" : `cluster ${message.cluster}, as node ${message.self} sees it`);
    document.title = isDemo ? "Balsa demonstration" : `Balsa: node ${message.self}`;
    document.body.dataset.mode = message.mode;
    document.body.dataset.electionTimeoutMillis = message.electionTimeoutMillis ?? "";
    find("write").hidden = !isDemo;
  },
  demo(message) {
    cluster.demo = message;
    find("load").setAttribute("aria-pressed", message.load);
  },
  node(message) {
    cluster.takeNode(message);
    charts.measure(message);
    diagram.send(message);
    drawSoon();
  },
  event(message) {
    if (message.name === "written") cluster.takeWritten(message.fields);
    events.take(message);
  },
  dropped({ count }) {
    setText("connection", `live; ${count} events dropped`);
  },
};

follow(urlOf(`stream${location.search}`), (messages) => {
  cluster.now = performance.now();
  for (const message of messages) takes[message.type]?.(message);
}, (reason) => {
  cluster.disconnected = reason;
  setConnection("reconnecting", false);
});

function setConnection(words, isLive) {
  setText("connection", words);
  find("connection").classList.toggle("live", isLive);
}

let isDue = false;

/** All servers look at themselves at the same moment. What they saw then is drawn together, or followers would seem to be ahead. */
function drawSoon() {
  if (isDue) return;
  isDue = true;
  setTimeout(draw, 40);
}

function draw() {
  isDue = false;
  drawVerdict();
  diagram.draw();
  logs.draw();
  if (!cluster.disconnected) charts.draw();
}

setInterval(drawSoon, 250); // that somebody is silent is to be seen, too

let recoveries = 0; // how often the headline has announced a leader, which outdates the errors of earlier orders

function drawVerdict() {
  const [verdict, reason] = judge();
  if (cluster.leader && verdict !== find("verdict").textContent) {
    recoveries++;
    if (find("answer").classList.contains("problem")) say("", false);
  }
  setText("verdict", verdict);
  setText("reason", reason);
}

/** How the cluster is, in two sentences. */
function judge() {
  if (cluster.disconnected) return ["Disconnected", `${cluster.disconnected} This page reconnects by itself.`];
  const ids = cluster.ids;
  if (ids.length === 0) return ["Waiting for the nodes", ""];
  const present = ids.filter((id) => cluster.takesPart(id));
  const absent = ids.filter((id) => !cluster.takesPart(id))
    .map((id) => `Node ${id} is ${cluster.isCutOff(id) && cluster.condition(id) === "running" ? "partitioned" : cluster.condition(id)}.`);
  if (cluster.page.mode === "server") return judgeAsServer(cluster.page.self, absent);
  const { leader, majority } = cluster;
  if (present.length < majority) {
    return ["No quorum", `${absent.join(" ")} Nothing can be written until ${majority} of ${ids.length} nodes are connected.`];
  }
  if (leader) {
    const rest = absent.length ? `${absent.join(" ")} ${present.length} of ${ids.length} form a quorum.` : `All ${ids.length} nodes are active.`;
    return [`Node ${leader} leads term ${cluster.nodes.get(leader).term}`, rest];
  }
  const candidate = present.find((id) => cluster.role(id) === "candidate");
  return ["No leader", `${absent.join(" ")} ${candidate ? `Node ${candidate} is a candidate.`
    : "An election starts after the election timeout."}`];
}

/** A server knows who leads, and little of the others. */
function judgeAsServer(self, absent) {
  const { leader, term, problems } = cluster.nodes.get(self) ?? {};
  if (cluster.condition(self) === "stopped") return [`Node ${self} is stopped`, problems.join("; ")];
  return [leader ? `Node ${leader} leads term ${term}` : `Node ${self} knows no leader`,
    absent.join(" ") || "All nodes are active."];
}

async function order(wish) {
  const recoveriesBefore = recoveries;
  const answer = await fetch(urlOf("order"), {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(wish),
  }).then((response) => response.json()).catch(() => ({ error: "the demonstration does not answer" }));
  if (answer.error) say(recoveries === recoveriesBefore ? answer.error : "", true);
  return answer;
}

find("write").addEventListener("submit", async (submitted) => {
  submitted.preventDefault();
  // One write at a time: a browser opens only six connections to a server, and waiting writes would hold them all.
  const button = submitted.target.querySelector(".primary");
  if (button.ariaDisabled) return;
  button.ariaDisabled = "true"; // unlike disabled, it keeps the focus
  say("writing", false);
  const answer = await order({ do: "write", key: find("key").value, value: find("value").value });
  button.ariaDisabled = null;
  if (!answer.error) {
    say(`Committed as entry ${answer.index} in ${answer.duration < 10 ? answer.duration.toFixed(1) : Math.round(answer.duration)} ms.`, false);
  }
});

find("load").addEventListener("click", () =>
  order({ do: "load", on: find("load").getAttribute("aria-pressed") !== "true" }));

function say(words, isProblem) {
  setText("answer", words);
  find("answer").classList.toggle("problem", isProblem);
}

function setText(id, text) {
  const element = find(id);
  if (element.textContent !== text) element.textContent = text;
}
