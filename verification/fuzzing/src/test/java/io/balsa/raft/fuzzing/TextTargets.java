package io.balsa.raft.fuzzing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cli.doctor.EventTargets;
import io.balsa.raft.cli.host.GroupTargets;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.protocol.EndpointAddress;
import io.balsa.raft.sqlite.SqlTargets;
import io.balsa.raft.testkit.shrink.ScenarioText;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.text.Lists;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.text.Sizes;
import io.balsa.raft.transport.http.tls.CredentialTargets;
import io.balsa.raft.transport.http.wire.Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The parsers of what operators and programmers write. Addresses are parsed but never resolved. */
final class TextTargets {

    private static final String ACCESS_FILE = """
            # grants
            token read,write shop 0123456789abcdef
            certificate admin CN=billing,O=Shop
            certificate read billing.example
            anonymous read
            """;

    private static final String SCENARIO = """
            seed = 1
            voters = 3
            errand 1 at 2 PROMOTE of 2 when ANY within 0.1 chance 4
            strike 1 at 3 ISOLATION of leader for 4 chance 11
            step 1.2 after 1e-3 at 1 chance 5
            fate 1->2 Heartbeat 3 after 0.1 again 0.2
            """;

    private TextTargets() {}

    static List<Target<?>> all() {
        return List.of(
                setting(
                                "duration",
                                Durations::parse,
                                "1h30m",
                                "1.5e1 seconds",
                                Duration.ofMillis(1500).toString())
                        .roundTrip(TextTargets::printed),
                setting("size", Sizes::parse, "4_096", "64MiB", "1.5 GB").roundTrip(TextTargets::printed),
                setting("number", Numbers::parseLong, "-10_000", "1e+06", "100.0")
                        .roundTrip(TextTargets::printed),
                setting("list", Lists::parse, "1 = a:1, 2 = b:2 c,"),
                setting("endpoint", Endpoint::parse, "a.example:1", "https://[::1%lo]:1/", "192.0.2.1:1")
                        .roundTrip(TextTargets::printed),
                setting("peer-address", text -> Address.ofPeer(text, true), "https://bücher.example.:1", "[::1]:1")
                        .checking((input, address) -> address.uri(true, "/")),
                setting("client-address", EndpointAddress::parse, "a:1", "https://[::1]/a/b/"),
                setting("server-urls", ServerUrls::parseList, "a:1/a/b,https://user@b.example"),
                setting("member", AdminJson::readMember, "1=a:1"),
                Target.ofFile(
                                "access-file",
                                file -> AccessControl.builder().file(file).build())
                        .throwing(IllegalArgumentException.class)
                        .seededWith(ACCESS_FILE, "\uFEFF" + ACCESS_FILE),
                setting(
                        "event-settings",
                        text -> EventLogConfig.of(nested(text)),
                        "type=structured\nlevel=debug\nformat.json=true\nformat.time_format=HH:mm\nformat.add_source=false",
                        "output.file.path=a\noutput.file.max_size=1MiB\noutput.file.max_age=7\noutput.file.max_backups=3",
                        "type=multi\nchildren.type=console\nchildren.output.target=stderr"),
                setting(
                                "scenario",
                                ScenarioText::read,
                                SCENARIO,
                                ScenarioText.write(ScenarioText.read("seed = 0"), "defaults"))
                        .allocating(2 << 20), // one number can ask for the largest membership
                CredentialTargets.secrets(),
                CredentialTargets.privateKey(),
                CredentialTargets.pem(),
                GroupTargets.ranges(),
                SqlTargets.statements(),
                EventTargets.eventLog());
    }

    private static <T> Target<T> setting(String name, Target.Conversion<String, T> parser, String... seeds) {
        return Target.ofText(name, parser)
                .throwing(IllegalArgumentException.class)
                .seededWith(seeds);
    }

    private static byte[] printed(Object value) {
        return value.toString().getBytes(UTF_8);
    }

    /** Turns lines of {@code a.b=value} into the maps that a YAML parser would give. */
    private static Map<String, Object> nested(String text) {
        Map<String, Map<String, Object>> sections = new HashMap<>();
        Map<String, Object> root = new TreeMap<>();
        for (String line : text.lines().toList()) {
            String[] pair = line.split("=", 2);
            String[] keys = pair[0].split("\\.", 5);
            Map<String, Object> section = root;
            for (int depth = 0; depth < keys.length - 1; depth++) {
                Map<String, Object> inner = sections.computeIfAbsent(depth + keys[depth], key -> new TreeMap<>());
                section.put(keys[depth], keys[depth].equals("children") ? List.of(inner) : inner);
                section = inner;
            }
            section.put(keys[keys.length - 1], pair.length == 2 ? pair[1] : null);
        }
        return root;
    }
}
