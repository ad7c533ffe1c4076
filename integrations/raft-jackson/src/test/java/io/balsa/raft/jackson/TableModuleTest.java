package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.typed.Codec;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectMapper;

@Tag("long")
class TableModuleTest {

    private static final String MODULE =
            "module shop { requires io.balsa.raft; requires io.balsa.raft.jackson; opens shop to tools.jackson.databind; }";

    private static final String PROGRAM = """
            package shop;

            import io.balsa.raft.jackson.JacksonCodec;
            import io.balsa.raft.typed.*;
            import java.io.*;

            class Shop extends TypedStateMachine<Long, Boolean, Long, Shop.Order> {
                record Order(long id) {}

                record Orders(Key key, Page<Long, Order> page) {}

                final StateTable<Long, Order> orders = declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));

                private final java.util.Set<Long> reserved = java.util.Set.of(0L);

                static class Counting extends Shop {
                    private long lastId;

                    protected Boolean execute(Long id) { return super.execute(++lastId); }
                }

                Shop() { super(JacksonCodec.protocol(Long.class, Boolean.class, Long.class, Order.class)); }

                protected Boolean execute(Long id) { return orders.put(id, new Order(id)); }

                protected Order read(Long id) { return orders.get(id).orElseThrow(); }

                public static void main(String[] args) throws IOException {
                    Shop first = new Shop(), second = new Shop();
                    first.execute(7L);
                    var out = new ByteArrayOutputStream();
                    first.snapshot().orElseThrow().writeTo(out);
                    second.restore(new ByteArrayInputStream(out.toByteArray()));
                    System.out.println(StateTable.class.getModule() + " restored " + second.read(7L));
                    var pages = JacksonCodec.of(Orders.class);
                    System.out.println(pages.decode(pages.encode(new Orders(Key.of("a"), second.orders.range().page("", 1)))));
                    new Counting();
                }
            }
            """;

    @Test
    void namedModuleThatOpensNothingToBalsaRestoresATableAndHasItsFieldsChecked(@TempDir Path folder) throws Exception {
        String classes = Files.createDirectory(folder.resolve("classes")).toString();
        StringJoiner modules = new StringJoiner(File.pathSeparator).add(classes);
        for (Class<?> type : List.of(
                Codec.class,
                JacksonCodec.class,
                ObjectMapper.class,
                JsonParser.class,
                JsonProperty.class,
                Logger.class,
                NullMarked.class)) {
            modules.add(Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        String path = "--module-path=" + modules;
        String module =
                Files.writeString(folder.resolve("module-info.java"), MODULE).toString();
        String program = Files.writeString(folder.resolve("Shop.java"), PROGRAM).toString();
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-proc:none", path, "-d", classes, module, program))
                .isZero();

        ChildProcess.Result result =
                Launcher.java(path, "--module=shop/shop.Shop").run(folder);

        assertThat(result.both())
                .contains("module io.balsa.raft restored Order[id=7]", "reset it: its field lastId changes.")
                .contains("Orders[key=(a), page=Page[rows=[7=Order[id=7]]");
    }
}
