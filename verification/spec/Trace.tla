------------------------------- MODULE Trace -------------------------------
(* Checks that recorded runs of the real core are behaviours of Balsa.tla. The generated module Recorded defines Runs: a sequence of runs,
   each a sequence of steps. A step is <<name, server, arguments...>>, and is either an action of the
   specification or an observation, which changes nothing and must hold. A run is rejected at its first impossible step. *)
EXTENDS Balsa, Recorded, TLC

VARIABLES run, step

Holds(condition) == condition = TRUE /\ UNCHANGED vars

\* The specification works out the recovered state, which must be the one that the storage reported.
Recovered(i, found) == <<node'[i].term, node'[i].vote, Last(node'[i].log), node'[i].commit, node'[i].target>> = found

Serves(i, read) == MayServe(i, read[1], read[2]) /\ IsFresh(i, read[1], read[2])

LeadersOf(i) == Leaders(node[i].term)

\* The core counts its first entry as no membership, and learns of that entry's stores separately.
UsesMembership(n, index, m) ==
    IF index = 0 THEN MembershipIndex(n.log, Len(n.log)) <= 1 ELSE MembershipIndex(n.log, Len(n.log)) = index /\ Membership(n) = m

LogUpTo(position) == IF position[2] = 0 THEN {<<>>} ELSE {Prefix(leader.log, position[2]) : leader \in Leaders(position[1])}

Take(name, i, s) ==
    CASE name = "Sync" -> Sync(i)
      [] name = "Accept" -> \E leader \in LeadersOf(i) : Accept(i, leader, s[3], s[4]) /\ Last(node'[i].log) = s[5]
      [] name = "sendsAck" -> Holds(\E ack \in sent[s[3]].acks : ack[1] = <<i, s[4]>> /\ ack[3] >= s[5])
      [] name = "LearnCommit" -> \E leader \in LeadersOf(i) : LearnCommit(i, leader, s[3])
      [] name = "Echo" -> \E leader \in LeadersOf(i) : Echo(i, leader, s[3])
      [] name = "Propose" -> Propose(i, s[3])
      [] name = "Commit" -> Commit(i, s[3])
      [] name = "Read" -> Read(i)
      [] name = "serves" -> Holds(Serves(i, s[3]))
      [] name = "is" -> Holds(<<node[i].role, node[i].term, node[i].vote, Last(node[i].log), node[i].commit, node[i].target # Nothing>> = s[3])
      [] name = "AdoptTerm" -> AdoptTerm(i, s[3])
      [] name = "StepDown" -> StepDown(i)
      [] name = "RequestPreVote" -> RequestPreVote(i)
      \* The core may also refuse because of a timer, so its grants are checked when it sends them.
      [] name = "GrantPreVote" -> IF GrantsPreVote(i, s[3], s[4]) THEN GrantPreVote(i, s[3], s[4]) ELSE Holds(TRUE)
      [] name = "sendsPreVote" -> Holds(<<i, s[4]>> \in sent[s[3]].preVotes)
      [] name = "WinPreVote" -> WinPreVote(i)
      [] name = "Campaign" -> Campaign(i)
      [] name = "sendsVoteRequest" -> Holds(<<i, s[4]>> \in sent[s[3]].voteRequests)
      [] name = "Vote" -> Vote(i, s[3])
      [] name = "sendsVote" -> Holds(<<i, s[4]>> \in Supporters(sent[s[3]].votes, s[5]))
      [] name = "Win" -> Win(i)
      [] name = "Bootstrap" -> Bootstrap(i, s[3])
      [] name = "usesInitialStores" -> Holds(Membership(node[i]) = s[3])
      \* The core may have served these reads before or after the change.
      [] name = "Reconfigure" -> Reconfigure(i, s[3]) /\ (\A read \in s[4] : Serves(i, read) \/ Serves(i, read)') = TRUE
      [] name = "usesMembership" -> Holds(UsesMembership(node[i], s[3], s[4]))
      [] name = "AckCommitted" -> \E leader \in LeadersOf(i) : AckCommitted(i, leader)
      [] name = "SaveSnapshot" ->
            \E t \in s[3][1]..node[i].term : \E leader \in Leaders(t) : SaveSnapshot(i, leader, s[3][2]) /\ Last(snapshot'[i]) = s[3]
      [] name = "InstallSnapshot" -> InstallSnapshot(i, s[3])
      [] name = "Crash" -> Crash(i) /\ Recovered(i, s[3])
      [] name = "Wipe" -> Wipe(i) /\ Recovered(i, s[3])
      [] name = "Corrupt" -> \E log \in LogUpTo(s[3][3]) : Corrupt(i, s[3][4], log, s[4]) /\ Recovered(i, s[3])
      [] name = "RecallCommit" -> RecallCommit(i, s[3])
      [] name = "BeginRepair" -> BeginRepair(i)
      [] name = "LearnRepairBound" -> \E leader \in LeadersOf(i) : LearnRepairBound(i, leader)
      [] name = "FinishRepair" -> FinishRepair(i)
      [] name = "isSafe" -> Holds(ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety /\ OneHistory)

\* TLC's register with the number of a run counts its possible steps.
Start == run \in 1..Len(Runs) /\ step = 0 /\ Init /\ TLCSet(run, 0)

Advance ==
    /\ step < Len(Runs[run])
    /\ run' = run /\ step' = step + 1
    /\ \E s \in {Runs[run][step']} : \E name \in {s[1]}, i \in {s[2]} : Take(name, i, s)
    /\ TLCSet(run, step')

\* TLC tries these in order, so the second reports where a run ends.
Steps == Advance \/ (TLCGet(run) = step /\ PrintT(<<"possible steps", run, step>>) /\ FALSE)

\* A step determines the next state, so TLC need not hash the logs.
View == <<run, step>>
=============================================================================
