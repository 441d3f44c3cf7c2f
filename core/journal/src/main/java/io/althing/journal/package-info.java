/// The journal: a member's write-ahead log on disk. It stores Raft's log entries, and the current
/// term and vote.
///
/// **Data.** The journal is a sequence of files called *segments*. Each append writes one *batch*
/// of records. The checksum of each record covers the checksum of the previous record, so the
/// records form a *chain*.
///
/// **Writes.** [Journal#append] writes a batch, and [Journal#sync] makes all batches so far
/// durable, so one sync can serve many entries. Compaction deletes whole segments once their
/// entries are no longer needed.
///
/// **Recovery.** Each batch records how much of its segment had been synced before it. With that,
/// [JournalRecovery] can tell a *torn tail*, which is an incomplete last write that is safely
/// dropped, from damage to acknowledged data, which stops the member. The last batches have no
/// later batch, so the member also keeps a [JournalEnd] outside the journal. [JournalSalvage] reads
/// what is left of a damaged journal.
///
/// This package knows the bytes of the log on disk. It knows nothing about the rules of Raft, about
/// threads, or about the meaning of the entries.
@NullMarked
package io.althing.journal;

import org.jspecify.annotations.NullMarked;
