/** Runs in which builds throw at random, on nodes and on hosts. They check the verdicts (ADR 297) with an oracle of their own. */
@NullMarked
package io.balsa.raft.testkit.throwing;

import org.jspecify.annotations.NullMarked;
