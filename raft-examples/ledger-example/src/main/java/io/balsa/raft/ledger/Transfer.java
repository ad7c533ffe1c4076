package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.regex.Pattern;

/** The ledger's only command, as text: {@code FROM TO AMOUNT [MEMO]}. */
record Transfer(String from, String to, long amount, String memo) {

    /** The only account that may be overdrawn, so all balances sum to zero. */
    static final String BANK = "bank";

    private static final Pattern SYNTAX = Pattern.compile("(\\w+) +(\\w+) +([1-9]\\d{0,8})(?: +(.*))?");

    static Transfer parse(ByteBuffer command) {
        var match = SYNTAX.matcher(UTF_8.decode(command));
        if (!match.matches()) {
            throw new IllegalArgumentException("expected FROM TO AMOUNT [MEMO], with an amount of 1 to 999999999");
        }
        return new Transfer(
                match.group(1), match.group(2), Long.parseLong(match.group(3)), Objects.toString(match.group(4), ""));
    }
}
