------------------------------- MODULE Model -------------------------------
(* Bounds Balsa.tla, so that TLC can visit every state. Each file in models/ chooses the bounds and the features to combine. *)
EXTENDS Balsa

CONSTANTS
    Features,       \* the optional actions that Step names
    Candidates,     \* the servers that campaign with entries
    Starters,       \* the servers that campaign with an empty log
    Slow,           \* the servers that go on while a write is pending; the others sync at once
    Faulty,         \* the servers that fail
    MaxFaults, MaxIndex, MaxPending

VARIABLES
    faults,
    turn            \* the server that has just adopted a term, if any. Adopting it earlier would enable nothing, so that server steps next

\* Server 1 leads term 1 and has committed a first entry without empty seats, which all servers have synced.
Established ==
    LET log == <<[history |-> <<<<1, 1>>, 1>>, term |-> 1, since |-> 1, holds |-> <<[voters |-> InitialVoters \X {1}, old |-> {}]>>]>>
        d == [EmptyDisk EXCEPT !.term = 1, !.vote = 1, !.log = log]
    IN  /\ node = [i \in Server |-> [Started(d, 1, 1) EXCEPT !.role = IF i = 1 THEN "leader" ELSE @]]
        /\ queue = [i \in Server |-> <<>>]
        /\ disk = [i \in Server |-> d]
        /\ snapshot = [i \in Server |-> <<>>]
        /\ led = [t \in 0..MaxTerm |-> IF t = 1 THEN <<1, 1>> :> [log |-> log, commit |-> 1] ELSE <<>>]
        /\ sent = [t \in 0..MaxTerm |-> NoMessages]
        /\ committed = History(log) :> log

\* Release 8 names the stores of at least a majority in its first entry, and releases 1 to 3 name none.
StartsByMajority == Features \cap {"release 8", "earlier release"} # {}

Start == faults = 0 /\ turn = None /\ IF "bootstrap" \in Features \/ StartsByMajority THEN Init ELSE Established

\* A model without slow servers replaces Write by this, which halves its states.
WriteAndSync(i, n) == \E next \in {n} : Become(i, next) /\ Persist(i, Pending(next)) /\ UNCHANGED <<queue, snapshot>>

InRole(role, t) == {i \in Server : node[i].role = role /\ node[i].term = t}

\* A leader keeps the recorded store ids, and records the current ones of the other voters.
Targets(i) ==
    LET m == Membership(node[i])
        Voters(ids) == {IF \E v \in All(m) : v[1] = j /\ v[2] # None THEN CHOOSE v \in All(m) : v[1] = j ELSE Self(j) : j \in ids}
    IN  {[voters |-> Voters(ids), old |-> Voters(old)] :
            ids \in (SUBSET Server) \ {{}}, old \in IF "joint" \in Features /\ m.old = {} THEN {Ids(m.voters)} ELSE {{}}}

\* A first leader has heard from at least a majority.
FirstMemberships ==
    LET all == {[voters |-> {<<j, stores[j]>> : j \in InitialVoters}, old |-> {}] : stores \in [InitialVoters -> 0..faults + 1]}
    IN  {m \in all : 2 * Cardinality(EmptySeats(m)) < Cardinality(InitialVoters)}

StartHistory(i) ==
    /\ node[i].role = "candidate" /\ node[i].log = <<>>
    /\ IF ~StartsByMajority THEN \E m \in FirstMemberships : Bootstrap(i, m)
       ELSE \E m \in {Initial} \cup (IF IsMarked(Self(i)) \/ "release 8" \in Features THEN FirstMemberships ELSE {}) :
            NoEarlierVoteIsInFlight(i, m) = TRUE /\ BootstrapByMajority(i, m)

Follow(i, leader) ==
    LET n == node[i]
        matched == Copied(n, leader.log).matched
    IN  \/ n.role = "candidate" /\ StepDown(i)
        \/ \E previous \in n.commit..Len(n.log) : \E last \in Max(previous, matched) + 1..Len(leader.log) : Accept(i, leader, previous, last)
        \/ "followers commit" \in Features /\ (AckCommitted(i, leader) \/ \E k \in n.commit + 1..Len(n.log) : LearnCommit(i, leader, k))
        \/ "reads" \in Features /\ Echo(i, leader, 1)
        \/ n.bound = Nothing /\ LearnRepairBound(i, leader)

Step(i) ==
    LET n == node[i]
    IN  \/ Sync(i) \/ Win(i) \/ StartHistory(i)
        \/ i \in (IF n.log = <<>> THEN Starters ELSE Candidates) /\ IF "prevote" \in Features THEN RequestPreVote(i) \/ WinPreVote(i) ELSE Campaign(i)
        \/ \E t \in 0..MaxTerm : \E request \in sent[t].preVoteRequests : request[1] # i /\ GrantPreVote(i, t, request)
        \/ \E request \in sent[n.term].voteRequests : request[1] \in InRole("candidate", n.term) /\ Vote(i, request)
        \/ \E leader \in Leaders(n.term) : Follow(i, leader)
        \/ \E k \in n.commit + 1..Len(n.log) : Commit(i, k)
        \/ "commands" \in Features /\ Len(n.log) < MaxIndex /\ Propose(i, 1)
        \/ "changes" \in Features /\ Leads(i) /\ n.commit > 0 /\ Len(n.log) < MaxIndex /\
            \E m \in Targets(i) \ {Membership(n)} : m.voters # m.old /\ Reconfigure(i, m)
        \/ "seats" \in Features /\ Leads(i) /\ n.commit > 0 /\ EmptySeats(Membership(n)) # {} /\
            \E m \in Targets(i) : Ids(m.voters) = Ids(Membership(n).voters) /\ Reconfigure(i, m)
        \/ "confirmations" \in Features /\ i \in Candidates /\ n.log # <<>> /\ n.confirmation = <<>> /\ i \in EmptySeats(Membership(n)) /\
            \E j \in Server \ {i} : ConfirmSeat(i, j)
        \/ "reads" \in Features /\ Reads(n.term, n.log) = <<>> /\ Read(i)
        \/ "snapshots" \in Features /\ i \in Faulty /\
            \/ InstallSnapshot(i, Len(snapshot[i]))
            \/ \E t \in 1..n.term : \E leader \in Leaders(t) : \E k \in 1..leader.commit : SaveSnapshot(i, leader, k)
        \/ FinishRepair(i)

Adopt(i) == \E t \in node[i].term + 1..MaxTerm : ~(InRole("candidate", t) = {} /\ Leaders(t) = {}) /\ AdoptTerm(i, t)

Fault(i) ==
    \/ "crashes" \in Features /\ Crash(i)
    \/ "wipes" \in Features /\ disk[i] # EmptyDisk /\ (StartsByMajority => WindowIsClosed(i)) = TRUE /\ Wipe(i)
    \/ "corruption" \in Features /\
        \E k \in 1..Len(disk[i].log), target \in {Last(disk[i].log), <<disk[i].term, Unknown>>} :
            Corrupt(i, 0, Prefix(disk[i].log, k - 1), target)

Steps ==
    IF \E i \in Server \ Slow : queue[i] # <<>> THEN \E i \in Server \ Slow : Sync(i) /\ UNCHANGED <<faults, turn>>
    ELSE IF turn # None THEN Step(turn) /\ turn' = None /\ UNCHANGED faults
    ELSE \/ \E i \in Server : Step(i) /\ UNCHANGED <<faults, turn>>
         \/ \E i \in Server : Adopt(i) /\ turn' = (IF i \in Slow THEN None ELSE i) /\ UNCHANGED faults
         \/ \E i \in Faulty : faults < MaxFaults /\ Fault(i) /\ faults' = faults + 1 /\ UNCHANGED turn

WithinBounds == \A i \in Server : Len(queue[i]) <= MaxPending

\* A further bound for the models that ask only who can be elected: the last term starts no history and replicates nothing.
LastTermOnlyElects ==
    \A i \in Server : node[i].term = MaxTerm => node[i].matched = 0 /\ (node[i].role = "candidate" => node[i].log # <<>>)

\* A further bound for the model in which all disks are lost before the first election.
FaultsComeFirst == IF faults < MaxFaults THEN AllLeaders = {} ELSE LastTermOnlyElects

\* States are equal if they differ only in messages that no candidate or leader is left to count.
MayCount(i, t) ==
    i \in InRole("candidate", t) \/ node[i].term < t \/ ("wipes" \in Features /\ i \in Faulty /\ faults < MaxFaults)
Advances(ack, t) == \E i \in InRole("leader", t) : ack[2] = History(node[i].log) /\ ack[3] > node[i].commit
View ==
    <<node, queue, disk, snapshot, led, committed, faults, turn,
      [t \in 0..MaxTerm |->
          <<sent[t].preVoteRequests, sent[t].preVotes,
            {v \in sent[t].votes : MayCount(v[2], t)},
            {r \in sent[t].voteRequests : MayCount(r[1], t)},
            {ack \in sent[t].acks : Advances(ack, t)},
            IF InRole("leader", t) = {} THEN <<>> ELSE <<sent[t].reads, sent[t].echoes>>>>]>>
=============================================================================
