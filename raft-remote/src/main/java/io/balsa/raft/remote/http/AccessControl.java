package io.balsa.raft.remote.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.remote.permit.RequestRule;
import io.balsa.raft.transport.http.credential.CredentialFile;
import io.balsa.raft.transport.http.credential.Placeholder;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps bearer tokens and client certificates to rights. Immutable.
 *
 * <p>Without any grant, loopback callers have every right and other callers have none. With a grant, every caller has
 * only what it was granted. Callers on other machines must use TLS, unless {@link #allowingPlaintext} is chosen.
 *
 * <p>Without grants, TLS or that choice, a request's URL must name {@code localhost}, an IP address or an
 * {@linkplain #allowingHost allowed host}. An endpoint allows the hosts of its listen address and of its advertised URL.
 */
public final class AccessControl {

    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    private static final Pattern TOKEN = Pattern.compile("[!-~]{16,1024}");
    private static final Pattern QUOTED = Pattern.compile("([\"'`])(.+)\\1");
    private static final Pattern QUOTE_AT_AN_END = Pattern.compile("[\"'`].*|.*[\"'`]");
    private static final Pattern LITERAL_HOST =
            Pattern.compile("(?i)(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+])(:\\d+)?");
    private static final Set<Integer> DNS_AND_URI_NAMES = Set.of(2, 6);
    private static final Set<Right> ALL_RIGHTS = Set.of(Right.values());

    /** Longer than a request and the idle time after it, for which servers keep a connection open. */
    private static final Duration LAST_USE_BEFORE_EXPIRY = Duration.ofMinutes(1);

    /** Narrows granted rights by group. Called concurrently; must not block. */
    @FunctionalInterface
    public interface Rule {

        /** Whether the caller of this name may use a right that it was granted on this group. */
        boolean allows(String caller, Right right, int group);
    }

    private record Permits(
            Rule groups,
            BiFunction<String, byte[], Optional<String>> commands,
            BiFunction<String, byte[], Optional<String>> queries)
            implements Rule, RequestRule {

        @Override
        public boolean allows(String caller, Right right, int group) {
            return groups.allows(caller, right, group);
        }

        @Override
        public Optional<String> refusalOfCommand(String caller, byte[] command) {
            return commands.apply(caller, command);
        }

        @Override
        public Optional<String> refusalOfQuery(String caller, byte[] query) {
            return queries.apply(caller, query.clone()); // the codec may return the array itself
        }
    }

    private record Grant(String name, Set<Right> rights) {}

    private record Grants(Map<String, Grant> byTokenDigest, Map<String, Grant> byCertificate, Set<Right> anonymous) {

        boolean isEmpty() {
            return byTokenDigest.isEmpty() && byCertificate.isEmpty() && anonymous.isEmpty();
        }
    }

    private enum Plaintext {
        LOOPBACK,
        ANYWHERE
    }

    private final Grants grants;
    private final Rule rule;
    private final Plaintext plaintext;
    private final List<String> ownNames;

    private AccessControl(Grants grants, Rule rule, Plaintext plaintext, List<String> ownNames) {
        this.grants = grants;
        this.rule = rule;
        this.plaintext = plaintext;
        this.ownNames = ownNames;
    }

    /** A builder without grants. */
    public static Builder builder() {
        return new Builder();
    }

    /** A copy that serves other machines without TLS. If there is no grant, they have every right. */
    public AccessControl allowingPlaintext() {
        return new AccessControl(grants, rule, Plaintext.ANYWHERE, ownNames);
    }

    /** A copy that lets callers without credentials address the server by this host name, besides localhost and IP addresses. */
    public AccessControl allowingHost(String name) {
        return new AccessControl(
                grants,
                rule,
                plaintext,
                Stream.concat(ownNames.stream(), Stream.of(name)).toList());
    }

    /**
     * Checks a listener's settings before it binds.
     *
     * @throws IllegalArgumentException if it would be exposed unprotected, or could never see a granted certificate
     */
    public void checkListener(InetAddress address, Optional<SSLContext> tls) {
        if (!address.isLoopbackAddress() && plaintext == Plaintext.LOOPBACK && (tls.isEmpty() || grants.isEmpty())) {
            throw new IllegalArgumentException(
                    "listening for clients on " + address.getHostAddress()
                            + " needs TLS with tokens or client certificates; on a trusted network, choose plaintext explicitly");
        }
        if (tls.isEmpty() && !grants.byCertificate.isEmpty()) {
            throw new IllegalArgumentException("rights are granted to client certificates, but TLS is not configured");
        }
    }

    /**
     * Identifies the caller. A token, sent as a bearer token or a Basic password, takes precedence over a certificate.
     *
     * @throws HttpProblem with status 401 or 403 if the caller has no right at all
     */
    public Caller authenticate(Exchange exchange) {
        if (plaintext == Plaintext.LOOPBACK) {
            checkConnection(exchange);
        }
        if (grants.isEmpty()) {
            return new Caller(Caller.ANONYMOUS, ALL_RIGHTS, rule);
        }
        Grant grant = exchange.header("Authorization")
                .map(this::tokenGrant)
                .or(() -> exchange.certificate().map(this::certificateGrant))
                .orElse(new Grant(Caller.ANONYMOUS, Set.of()));
        Set<Right> rights =
                Stream.concat(grant.rights.stream(), grants.anonymous.stream()).collect(Collectors.toUnmodifiableSet());
        if (rights.isEmpty()) {
            throw grant.name.equals(Caller.ANONYMOUS)
                    ? new HttpProblem(401, "a bearer token or client certificate is required")
                    : new HttpProblem(403, "no rights are granted to the certificate of '" + grant.name + "'");
        }
        return new Caller(grant.name, rights, rule);
    }

    /**
     * Whether the caller is identified by a certificate that may have expired by the connection's next request. A server then closes
     * the connection after its response.
     */
    public boolean needsNewHandshake(Exchange exchange) {
        return !grants.isEmpty()
                && exchange.header("Authorization").isEmpty()
                && exchange.certificate()
                        .map(certificate -> certificate.getNotAfter().toInstant())
                        .filter(expiry ->
                                Instant.now().plus(LAST_USE_BEFORE_EXPIRY).isAfter(expiry))
                        .isPresent();
    }

    private void checkConnection(Exchange exchange) {
        if (!exchange.remoteAddress().isLoopbackAddress() && (!exchange.isSecure() || grants.isEmpty())) {
            throw new HttpProblem(403, "this endpoint serves other machines only with TLS and configured credentials");
        }
        // A web page can point its own DNS name at loopback, and would then count as a local caller.
        boolean anonymous = grants.isEmpty()
                || (!grants.anonymous.isEmpty()
                        && exchange.header("Authorization").isEmpty());
        if (anonymous
                && !exchange.isSecure()
                && !isOwnHost(exchange.header("Host").orElse("localhost"))) {
            throw new HttpProblem(
                    403,
                    "without credentials, address this endpoint as localhost or by IP address, or by its configured name");
        }
    }

    private boolean isOwnHost(String authority) {
        return LITERAL_HOST.matcher(authority).matches()
                || ownNames.stream().anyMatch(authority.split(":", 2)[0]::equalsIgnoreCase);
    }

    private Grant tokenGrant(String authorization) {
        String token = tokenOf(authorization);
        return Optional.ofNullable(grants.byTokenDigest.get(digest(token)))
                .or(() -> unquoted(token).map(bare -> grants.byTokenDigest.get(digest(bare))))
                .orElseThrow(() -> new HttpProblem(401, "the token is not valid"));
    }

    /** The text between a pair of quotes. People write quotes in files as they would in a shell, which removes them. */
    private static Optional<String> unquoted(String word) {
        Matcher quoted = QUOTED.matcher(word);
        return quoted.matches() ? Optional.of(quoted.group(2)) : Optional.empty();
    }

    private static String tokenOf(String authorization) {
        String[] parts = authorization.strip().split(" +", 2);
        if (parts.length == 2 && parts[0].equalsIgnoreCase("Basic")) {
            try {
                String userAndPassword = new String(Base64.getDecoder().decode(parts[1]), UTF_8);
                return userAndPassword.substring(userAndPassword.indexOf(':') + 1);
            } catch (IllegalArgumentException _) {
                return "";
            }
        }
        return parts.length == 2 && parts[0].equalsIgnoreCase("Bearer") ? parts[1] : "";
    }

    /** Tokens are looked up by digest, so that the lookup's duration reveals nothing about them. */
    private static String digest(String token) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no SHA-256", e);
        }
    }

    private Grant certificateGrant(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        List<String> names = new ArrayList<>(List.of(subject.getName(X500Principal.CANONICAL)));
        try {
            certificate.checkValidity(); // a connection can outlive its certificate
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (alternatives != null) {
                alternatives.stream()
                        .filter(name -> DNS_AND_URI_NAMES.contains((Integer) name.get(0)))
                        .forEach(name -> names.add("san:" + name.get(1)));
            }
        } catch (CertificateException e) {
            throw new HttpProblem(
                    401, "the certificate of '" + subject.getName() + "' is not valid: " + e.getMessage());
        }
        return names.stream()
                .map(grants.byCertificate::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(new Grant(subject.getName(), Set.of()));
    }

    /** Collects grants. Invalid ones throw {@link IllegalArgumentException}. Not thread-safe. */
    public static final class Builder {

        private final Map<String, Grant> tokens = new HashMap<>();
        private final Map<String, Grant> certificates = new HashMap<>();

        // Quotes may be part of a credential, so its reading without them yields to any exact grant.
        private final Map<String, Grant> unquotedTokens = new HashMap<>();
        private final Map<String, Grant> unquotedCertificates = new HashMap<>();

        private final Set<Right> anonymous = EnumSet.noneOf(Right.class);
        private Rule rule = (_, _, _) -> true;
        private UnaryOperator<Rule> permits = UnaryOperator.identity();

        private Builder() {}

        /**
         * Grants rights to a token.
         *
         * @param name identifies the caller in messages and to the {@link Rule}; several tokens may share it
         * @param token a random string of 16 to 1,024 printable ASCII characters, without spaces. Trailing white space, such as the
         *     newline of a file, is ignored. An unresolved variable, such as <code>${TOKEN}</code>, is refused.
         */
        public Builder token(String name, String token, Set<Right> rights) {
            String word = token.stripTrailing();
            Placeholder.refuseAsToken(word);
            if (!TOKEN.matcher(word).matches()) {
                throw new IllegalArgumentException(
                        "a token must have 16 to 1024 printable ASCII characters and no spaces");
            }
            return grant(tokens, digest(word), name, rights);
        }

        /**
         * Grants rights to a client certificate from a trusted CA.
         *
         * @param name its whole subject, such as {@code CN=billing,O=Shop}, or a DNS or URI subject alternative name
         */
        public Builder certificate(String name, Set<Right> rights) {
            String key = isSubject(name) ? new X500Principal(name).getName(X500Principal.CANONICAL) : "san:" + name;
            return grant(certificates, key, name, rights);
        }

        private static boolean isSubject(String name) {
            return name.matches("[^:]*=.*");
        }

        private Builder grant(Map<String, Grant> grants, String key, String name, Set<Right> rights) {
            if (rights.isEmpty() || name.isBlank() || name.equals(Caller.ANONYMOUS)) {
                throw new IllegalArgumentException(
                        "a grant needs at least one right, and a name other than 'anonymous'");
            }
            if (grants.putIfAbsent(key, new Grant(name, Set.copyOf(rights))) != null) {
                throw new IllegalArgumentException("the credential of '" + name + "' is listed twice");
            }
            return this;
        }

        /** Grants rights to every caller, even one without credentials. */
        public Builder anonymous(Set<Right> rights) {
            anonymous.addAll(rights);
            return this;
        }

        /**
         * Reads at least one grant from a UTF-8 file. Its lines are {@code token RIGHTS NAME TOKEN},
         * {@code certificate RIGHTS NAME}, {@code anonymous RIGHTS}, blank, or comments that start with {@code #}. A token
         * or a certificate's name may be in quotes; such a token is valid with and without them.
         */
        public Builder file(Path file) throws IOException {
            List<String> lines = CredentialFile.text(file, CredentialFile.readAllBytes(file))
                    .lines()
                    .toList();
            int granted = 0;
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i).strip();
                String where = file + ", line " + (i + 1);
                try {
                    if (!line.isEmpty() && !line.startsWith("#")) {
                        parse(line, where);
                        granted++;
                    }
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(where + ": " + e.getMessage(), e);
                }
            }
            if (granted == 0) {
                throw new IllegalArgumentException(file + " contains no grant");
            }
            return this;
        }

        private void parse(String line, String where) {
            String[] words = line.split("\\s+", line.startsWith("certificate") ? 3 : -1);
            switch (words[0] + "/" + words.length) {
                case "token/4" -> parseToken(words[2], words[3], Right.parse(words[1]), where);
                case "certificate/3" -> parseCertificate(words[2], Right.parse(words[1]), where);
                case "anonymous/2" -> anonymous(Right.parse(words[1]));
                default ->
                    throw new IllegalArgumentException(
                            "expected 'token RIGHTS NAME TOKEN', 'certificate RIGHTS NAME' or 'anonymous RIGHTS'");
            }
        }

        private void parseToken(String name, String token, Set<Right> rights, String where) {
            token(name, token, rights);
            Optional<String> bare = unquoted(token);
            if (bare.isPresent() && TOKEN.matcher(bare.get()).matches()) {
                unquotedTokens.putIfAbsent(digest(bare.get()), new Grant(name, Set.copyOf(rights)));
            } else if (bare.isPresent()) {
                LOG.warn("{}: the token is too short without its quotes, so callers must send them too", where);
            } else if (QUOTE_AT_AN_END.matcher(token).matches()) {
                LOG.warn("{}: the token has an unmatched quote, so callers must send it too", where);
            }
        }

        private void parseCertificate(String name, Set<Right> rights, String where) {
            String bare = unquoted(name).orElse(name);
            certificate(isSubject(bare) ? bare : name, rights);
            if (bare.matches(isSubject(bare) ? ".*\\s#.*" : ".*\\s.*")) {
                LOG.warn("{}: all of '{}' is the certificate's name; put a comment on a line of its own", where, bare);
            } else if (!isSubject(bare)) {
                unquotedCertificates.putIfAbsent("san:" + bare, new Grant(bare, Set.copyOf(rights)));
            }
        }

        /** Narrows the grants by group. By default they cover all groups. */
        public Builder authorize(Rule rule) {
            this.rule = Objects.requireNonNull(rule, "rule");
            return this;
        }

        /**
         * Narrows the grants by command and by query, watched ones included, in every group of the endpoint. A request fails as
         * {@code FORBIDDEN}, and never reaches the log, if its test returns false or throws, or if it cannot be decoded. Requests within the
         * node's process are not tested. Give every endpoint the same tests.
         *
         * <p>A session that a caller opens then belongs to that caller's name, and seems expired to all others. It ends only when it is
         * closed or evicted.
         *
         * @param commands gets the caller's name and the command. Called concurrently; must not block
         * @param queries likewise for a query
         */
        public <C, Q> Builder permit(
                Protocol<C, ?, Q, ?> protocol, BiPredicate<String, C> commands, BiPredicate<String, Q> queries) {
            var onCommand = decoding(protocol.commands(), Objects.requireNonNull(commands, "commands"));
            var onQuery = decoding(protocol.queries(), Objects.requireNonNull(queries, "queries"));
            permits = groups -> new Permits(groups, onCommand, onQuery);
            return this;
        }

        private static <T> BiFunction<String, byte[], Optional<String>> decoding(
                Codec<T> codec, BiPredicate<String, T> test) {
            ContextLoader loader = ContextLoader.current();
            return (caller, request) -> loader.call(() -> {
                String refusal = "'" + caller + "' may not send this request";
                T decoded;
                try {
                    decoded = codec.decode(request);
                } catch (Exception | StackOverflowError e) {
                    return Optional.of(refusal + ", because the server cannot decode it: " + e.getMessage());
                }
                try {
                    return test.test(caller, decoded) ? Optional.empty() : Optional.of(refusal);
                } catch (Exception | StackOverflowError e) { // its message may be about another caller
                    LOG.debug("The test of a request of '{}' has thrown", caller, e);
                    return Optional.of(refusal + ", because its test has thrown "
                            + e.getClass().getName());
                }
            });
        }

        /** The access control with these grants. */
        public AccessControl build() {
            return new AccessControl(
                    new Grants(
                            union(unquotedTokens, tokens),
                            union(unquotedCertificates, certificates),
                            Set.copyOf(anonymous)),
                    permits.apply(rule),
                    Plaintext.LOOPBACK,
                    List.of());
        }

        private static Map<String, Grant> union(Map<String, Grant> unquoted, Map<String, Grant> exact) {
            Map<String, Grant> all = new HashMap<>(unquoted);
            all.putAll(exact);
            return Map.copyOf(all);
        }
    }
}
