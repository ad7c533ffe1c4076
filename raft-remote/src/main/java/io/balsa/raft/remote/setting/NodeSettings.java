package io.balsa.raft.remote.setting;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.text.DataPath;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the {@code balsa.*} keys mean for a node, its transport and its endpoint, in {@code RaftServer} and in the Spring starter. */
public record NodeSettings(Settings settings) {

    /** The keys apart from the builders' sections. {@code 1} stands for any node's id. */
    public static final List<String> KEYS = List.of("""
            cluster node.id node.data node.members.1 node.learners.1 node.priorities.1 node.address-overrides.1 node.join
            node.explicit-bootstrap node.automatic-bootstrap node.rebuild-state node.witness node.self-managed.address
            node.self-managed.voters node.self-managed.replace-after node.self-managed.remove-after
            peers.listen peers.secret-file peers.tls.certificate peers.tls.key peers.tls.authorities peers.plaintext
            endpoint.listen endpoint.advertise endpoint.admin endpoint.live-page endpoint.backup-directory endpoint.access-file
            endpoint.tls.certificate endpoint.tls.key endpoint.tls.authorities endpoint.plaintext""".split("\\s"));

    public String cluster() {
        return settings.require("cluster", text -> text);
    }

    public long id() {
        return settings.require("node.id", Numbers::parseLong);
    }

    public Path data() {
        return DataPath.check("balsa.node.data", settings.require("node.data", Path::of));
    }

    /** Empty if neither key says. */
    public Optional<Boolean> isBootstrapExplicit() {
        Optional<Boolean> explicit = settings.flag("node.explicit-bootstrap");
        Optional<Boolean> automatic = settings.flag("node.automatic-bootstrap");
        if (explicit.isPresent() && explicit.equals(automatic)) {
            throw new IllegalArgumentException(
                    "set only one of balsa.node.explicit-bootstrap and balsa.node.automatic-bootstrap");
        }
        return explicit.or(() -> automatic.map(on -> !on));
    }

    public boolean isSelfManaged() {
        return !settings.section("node.self-managed").isEmpty();
    }

    /** This node's address among the initial members. */
    public Optional<String> listedAddress() {
        return ownEntry("node.members").or(() -> ownEntry("node.learners"));
    }

    private Optional<String> ownEntry(String section) {
        List<String> own = new ArrayList<>();
        long self = id();
        settings.forEachId(section, (id, address) -> own.addAll(id == self ? List.of(address) : List.of()));
        return own.stream().findFirst();
    }

    /** Sets up the node. The application's own policy makes it self-managed. */
    public RaftNode.Builder applyTo(RaftNode.Builder node, Optional<MembershipPolicy> policy) {
        node.cluster(cluster()).id(id());
        settings.forEachId("node.members", node::member);
        settings.forEachId("node.learners", node::learner);
        settings.forEachId("node.priorities", (id, text) -> node.priority(id, Numbers.parseInt(text)));
        settings.forEachId("node.address-overrides", node::addressOverride);
        isBootstrapExplicit().ifPresent(explicit -> {
            var _ = explicit ? node.explicitBootstrap() : node.automaticBootstrap();
        });
        ifOn("node.join", node::join);
        ifOn("node.rebuild-state", node::rebuildState);
        if (policy.isEmpty() && !isSelfManaged()) {
            return node;
        }
        if (settings.isOn("node.join")) {
            throw new IllegalArgumentException("balsa.node.join cannot be combined with "
                    + (policy.isEmpty() ? "balsa.node.self-managed" : "a MembershipPolicy bean")
                    + ": a self-managed node finds out by itself whether to join, so remove balsa.node.join");
        }
        if (policy.isPresent()
                && !List.of("address")
                        .containsAll(settings.section("node.self-managed").keySet())) {
            throw new IllegalArgumentException("a MembershipPolicy bean would override balsa.node.self-managed.voters,"
                    + " replace-after and remove-after; use either the bean or those properties");
        }
        String address = settings.text("node.self-managed.address")
                .or(this::listedAddress)
                .filter(text -> !text.isBlank())
                .orElseThrow(() -> new IllegalArgumentException("balsa.node.self-managed.address is not set; it may be"
                        + " left out only on a node that is in balsa.node.members"));
        return node.selfManaged(address, policy.orElseGet(this::policy));
    }

    private MembershipPolicy policy() {
        var sized =
                settings.require("node.self-managed.voters", text -> MembershipPolicy.voters(Numbers.parseInt(text)));
        var replacing = settings.find(
                        "node.self-managed.replace-after", text -> sized.replaceAfter(Durations.parse(text)))
                .orElse(sized);
        return settings.find("node.self-managed.remove-after", text -> replacing.removeAfter(Durations.parse(text)))
                .orElse(replacing);
    }

    public RaftConfig config(RaftConfig.Builder defaults) {
        defaults.snapshots(
                settings.applyTo(SnapshotConfig.builder(), "snapshots").build());
        return settings.applyTo(defaults, "config").build();
    }

    /** Builds the transport. Only Spring can resolve the name of an SSL bundle. */
    public HttpTransport transport(Function<String, @Nullable Tls> bundles) {
        Endpoint listen = settings.find("peers.listen", Endpoint::parse)
                .or(() -> ownEntry("node.address-overrides")
                        .or(this::listedAddress)
                        .or(() -> settings.text("node.self-managed.address"))
                        .map(Endpoint::parse))
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "balsa.node.members has no address for this node; add it, or"
                                        + " set balsa.peers.listen to join, or balsa.node.self-managed.address in a self-managed cluster"));
        requireOneTls("peers");
        HttpTransport.Builder transport = HttpTransport.builder().listen(listen.authority());
        settings.find("peers.secret-file", file -> Tls.sharedSecret(readable(file)))
                .or(() -> settings.text("peers.ssl-bundle").map(bundles))
                .or(() -> pem("peers"))
                .ifPresentOrElse(transport::tls, () -> ifOn("peers.plaintext", transport::plainHttp));
        return settings.applyTo(transport, "transport").build();
    }

    /** The PEM files of the section {@code peers} or {@code endpoint}. */
    private Optional<Tls> pem(String section) {
        if (Stream.of(".tls.certificate", ".tls.key", ".tls.authorities")
                .allMatch(key -> settings.text(section + key).isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(Tls.pem(
                settings.require(section + ".tls.certificate", NodeSettings::readable),
                settings.require(section + ".tls.key", NodeSettings::readable),
                settings.require(section + ".tls.authorities", NodeSettings::readable)));
    }

    private static Path readable(String file) {
        if (!Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException("the file " + file + " is missing, or cannot be read");
        }
        return Path.of(file);
    }

    private void requireOneTls(String section) {
        List<String> given = Stream.of(".secret-file", ".ssl-bundle", ".tls.certificate")
                .filter(key -> settings.text(section + key).isPresent())
                .map(key -> Settings.PREFIX + section + key)
                .toList();
        if (given.size() > 1) {
            throw new IllegalArgumentException("set only one of " + String.join(" and ", given));
        }
    }

    public RaftEndpoint.Builder applyTo(RaftEndpoint.Builder endpoint, AccessControl.Builder access) {
        settings.require("endpoint.listen", endpoint::listen);
        settings.find("endpoint.advertise", endpoint::advertise);
        settings.find("endpoint.backup-directory", Path::of).ifPresent(endpoint::backupDirectory);
        requireOneTls("endpoint");
        pem("endpoint").ifPresent(endpoint::tls);
        settings.find("endpoint.access-file", file -> {
            try {
                return access.file(Path.of(file));
            } catch (IOException e) {
                throw new IllegalArgumentException(
                        "cannot read " + file + " (" + e.getClass().getSimpleName() + ")", e);
            }
        });
        ifOn("endpoint.plaintext", endpoint::plaintext);
        ifOn("endpoint.admin", endpoint::admin);
        ifOn("endpoint.live-page", endpoint::livePage);
        return endpoint.access(access.build());
    }

    private void ifOn(String key, Runnable action) {
        if (settings.isOn(key)) {
            action.run();
        }
    }
}
