/** The addresses at which the transports dial their peers. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.address;
