package io.balsa.raft.spring;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.remote.setting.NodeSettings;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.Environment;

/** Refuses the properties and beans that the chosen node, host or coordination would ignore. Creates no bean. */
final class Contradictions {

    private static final String NO_POLICY = "a host's groups have no membership policy; use `balsa host replace`";

    private static final Set<String> STARTER_BEANS = Set.of(
            CoordinatorConfiguration.STATE_MACHINE, InMemoryConfiguration.STORAGE, InMemoryConfiguration.TRANSPORT);

    private final ListableBeanFactory beans;
    private final List<String> found = new ArrayList<>();

    private Contradictions(ListableBeanFactory beans) {
        this.beans = beans;
    }

    static void checkHost(RaftProperties.Node node, NodeSettings settings, ListableBeanFactory beans) {
        Contradictions check = new Contradictions(beans);
        if (!node.members().isEmpty()) {
            check.found.add("balsa.node.members: set balsa.peers.listen, and name the members when you create a group");
        }
        if (!node.learners().isEmpty()) {
            check.found.add("balsa.node.learners: add learners to each group");
        }
        if (!settings.settings().section("node.priorities").isEmpty()) {
            check.found.add("balsa.node.priorities: set the priorities in each group");
        }
        if (node.join()) {
            check.found.add("balsa.node.join: use `balsa group join` or RaftHost.join");
        }
        if (!settings.settings().section("node.address-overrides").isEmpty()) {
            check.found.add("balsa.node.address-overrides: change the address in each group");
        }
        if (node.rebuildState()) {
            check.found.add("balsa.node.rebuild-state: call rebuildState in the GroupSetup");
        }
        if (settings.settings().isOn("node.witness")) {
            check.found.add("balsa.node.witness: a host treats all voters alike, so run a full replica");
        }
        if (settings.isSelfManaged()) {
            check.found.add("balsa.node.self-managed: " + NO_POLICY);
        }
        check.refuseBeans(MembershipPolicy.class, NO_POLICY);
        check.refuseBeans(StateMachine.class, "the GroupSetup must make a new one each time a group is opened");
        check.refuseBeans(Storage.class, "a host needs a HostStorage");
        check.refuseBeans(RaftNodeCustomizer.class, "use the GroupSetup or a RaftHostCustomizer");
        check.refuseBeans(LeadershipListener.class, "add one to each replica with RaftHost.Builder.onOpen");
        check.failIfAny("a RaftHost.GroupSetup bean makes the starter run a host, which cannot use:");
    }

    static void checkNode(RaftProperties.Sharding sharding, ListableBeanFactory beans) {
        Contradictions check = new Contradictions(beans);
        if (sharding.isSet()) {
            check.found.add("balsa.sharding: it limits the starter's host");
        }
        check.refuseBeans(RaftHostCustomizer.class, "it adjusts the starter's host");
        check.failIfAny("the starter runs a host only with a RaftHost.GroupSetup bean and no RaftHost bean;"
                + " a single node cannot use:");
    }

    static void checkCoordinationNode(Environment environment, ListableBeanFactory beans) {
        Contradictions check = new Contradictions(beans);
        if (CoordinationCondition.isRemote(environment)) {
            check.found.add("balsa.client.coordination: the starter provides one Coordinator, so set only one");
        }
        check.refuseBeans(
                StateMachine.class,
                "a node has one; run coordination in a separate cluster, and reach it with"
                        + " balsa.client.coordination and balsa.client.seeds");
        if (HostConfiguration.isActive(beans)) {
            check.refuseBeans(
                    RaftHost.GroupSetup.class,
                    "give one group a CoordinationStateMachine, and use balsa.client.coordination with"
                            + " balsa.client.coordination-group");
        }
        if (beans.getBeanNamesForType(RaftNodeAutoConfiguration.class, false, false).length == 0) {
            check.found.add("a RaftNode bean of your own: declare a Coordinator bean for it too");
        }
        check.failIfAny("balsa.node.coordination makes the starter's node run coordination, which cannot use:");
    }

    static void checkInMemory(ListableBeanFactory beans) {
        Contradictions check = new Contradictions(beans);
        String remedy = "declare it in a profile that tests do not use";
        check.refuseBeans(Storage.class, remedy);
        check.refuseBeans(Transport.class, remedy);
        check.refuseBeans(RaftHost.class, "test a host with a temporary directory and port 0 instead");
        if (beans.getBeanNamesForType(RaftNodeAutoConfiguration.class, false, false).length == 0) {
            check.refuseBeans(RaftNode.class, remedy);
        }
        check.failIfAny(InMemoryProperties.SWITCH + " runs the starter's node without files or peers, and cannot use:");
    }

    static void checkClient(RaftProperties.Client client) {
        if (!client.coordination() && (client.coordinationGroup() != null || client.maxClockDrift() != null)) {
            throw new IllegalArgumentException("balsa.client.coordination-group and balsa.client.max-clock-drift"
                    + " have no effect without balsa.client.coordination=true");
        }
    }

    /** Only singletons count: a {@code GroupSetup} may ask for a prototype for each replica. */
    private void refuseBeans(Class<?> type, String remedy) {
        for (String name : beans.getBeanNamesForType(type, false, false)) {
            if (!STARTER_BEANS.contains(name)) {
                found.add("the " + type.getSimpleName() + " bean '" + name + "': " + remedy);
            }
        }
    }

    private void failIfAny(String heading) {
        if (!found.isEmpty()) {
            throw new IllegalArgumentException(heading + "\n  " + String.join("\n  ", found));
        }
    }
}
