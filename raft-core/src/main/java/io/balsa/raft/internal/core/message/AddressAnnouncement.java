package io.balsa.raft.internal.core.message;

/**
 * Tells a peer at which address the sender serves clients (ADR 67). It travels in {@link ReleasedEncodings#ADDRESS_GROUP}.
 *
 * @param asksBack whether the sender lacks the receiver's address, and wants an announcement in return
 */
public record AddressAnnouncement(String address, boolean asksBack) {}
