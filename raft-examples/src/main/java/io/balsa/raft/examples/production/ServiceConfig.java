package io.balsa.raft.examples.production;

import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.text.DataPath;
import io.balsa.raft.text.Durations;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdConverter;

/**
 * A server's configuration; {@code server.jsonc} explains each setting.
 *
 * @param members the initial members' addresses, by id
 * @param maxQueueDelay zero, which is no limit, if the file omits it
 * @param events the event log's settings, in the format of {@link EventLogConfig#of}
 */
record ServiceConfig(
        String cluster,
        @JsonDeserialize(converter = IdConverter.class) Long id,
        SortedMap<Long, String> members,
        String listen,
        Security security,
        String http,
        Path data,

        @JsonDeserialize(converter = DurationConverter.class)
        Duration electionTimeout,

        @JsonDeserialize(converter = DurationConverter.class)
        Duration maxQueueDelay,

        Map<String, Object> events) {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceConfig.class);

    ServiceConfig {
        maxQueueDelay = Objects.requireNonNullElse(maxQueueDelay, Duration.ZERO);
    }

    /** Peer credentials: three PEM files, or a secret, which takes precedence. */
    record Security(Optional<Path> certificate, Optional<Path> key, Optional<Path> authorities, Optional<Path> secret) {

        Security {
            long files = Stream.of(certificate, key, authorities)
                    .filter(Optional::isPresent)
                    .count();
            if (secret.isEmpty() && files < 3) {
                throw new IllegalArgumentException("security needs either secret, or certificate, key and authorities");
            }
            if (secret.isPresent() && files > 0) {
                LOG.warn("security has a secret, so certificate, key and authorities are ignored; remove one kind");
            }
        }

        Tls tls() {
            return secret.map(Tls::sharedSecret)
                    .orElseGet(() -> Tls.pem(certificate.orElseThrow(), key.orElseThrow(), authorities.orElseThrow()));
        }
    }

    /**
     * Reads a configuration file.
     *
     * @throws IllegalArgumentException if the file is unreadable or invalid; the message names the file and the line
     */
    static ServiceConfig read(Path file) {
        JsonMapper mapper = JsonMapper.builder()
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        try {
            String json = Files.readString(file).replaceFirst("^\uFEFF", ""); // once, because the file may be a pipe
            if (json.contains("\0")) { // UTF-16 without a byte order mark
                throw new CharacterCodingException();
            }
            ServiceConfig config = mapper.readValue(json, ServiceConfig.class);
            if (config == null) {
                throw new IllegalArgumentException(file + ": expected an object with the settings, but found null");
            }
            config.requireAll(file);
            refuseControlCharacters(mapper, json);
            return config;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(file + ": the file is not UTF-8 text; save it as UTF-8", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": cannot read it: " + e, e);
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            String line = at == null || at.getLineNr() < 1 ? "" : ", line " + at.getLineNr();
            Throwable cause = e.getCause();
            String reason = cause instanceof IllegalArgumentException ? cause.getMessage() : e.getOriginalMessage();
            throw new IllegalArgumentException(file + line + ": " + reason, e);
        }
    }

    /** In JSON, the Windows path {@code "data\new"} is valid, and holds a line break. Only a time format has a use for such a character. */
    private static void refuseControlCharacters(JsonMapper mapper, String json) {
        try (JsonParser parser = mapper.createParser(json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING
                        && !"time_format".equals(parser.currentName())
                        && parser.getString().chars().anyMatch(Character::isISOControl)) {
                    throw new StreamReadException(
                            parser, parser.currentName() + " has a single backslash; write / or \\\\ in a path");
                }
            }
        }
    }

    /** Not in the constructor, where it would hide the name and the line of a misspelled setting. */
    private void requireAll(Path file) {
        require(file, "cluster", cluster);
        require(file, "id", id);
        require(file, "members", members);
        members.forEach((member, address) -> require(file, "members." + member, address));
        require(file, "listen", listen);
        require(file, "security", security);
        require(file, "http", http);
        require(file, "data", data);
        require(file, "electionTimeout", electionTimeout);
        require(file, "events", events);
        DataPath.check(file + ": data", data);
    }

    private static void require(Path file, String setting, @Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException(file + ": the setting " + setting + " is missing");
        }
    }

    /** Refuses a fraction, which Jackson would truncate to the id of another server. */
    static final class IdConverter extends StdConverter<BigDecimal, Long> {
        @Override
        public Long convert(BigDecimal value) {
            try {
                return value.longValueExact();
            } catch (ArithmeticException e) {
                throw new IllegalArgumentException("id must be a 64-bit whole number, not " + value, e);
            }
        }
    }

    /** Accepts text such as {@code 1s} or {@code PT1S}, or a number of seconds. */
    static final class DurationConverter extends StdConverter<Object, Duration> {
        @Override
        public Duration convert(Object value) {
            return Durations.parse(value instanceof Number ? value + "s" : value.toString());
        }
    }
}
