package althing

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Dialect is the SQL dialect of a barrier's database.
type Dialect int

// The supported databases. MySQL includes MariaDB.
const (
	PostgreSQL Dialect = iota
	MySQL
)

const (
	barrierTable = `CREATE TABLE IF NOT EXISTS althing_barriers (
		transaction_id VARCHAR(128) NOT NULL,
		branch VARCHAR(128) NOT NULL,
		direction VARCHAR(8) NOT NULL,
		outcome VARCHAR(8) NOT NULL,
		result %s,
		created TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP,
		PRIMARY KEY (transaction_id, branch, direction)%s)`
	// The last two parameters of every statement are the saga and the step.
	barrierRow = "althing_barriers (direction, outcome, transaction_id, branch) VALUES (?, ?, ?, ?)"
	ofStep     = " AND transaction_id = ? AND branch = ?"
)

// Barrier lets each call of a saga take effect once, by recording it in the database transaction of its work.
// It writes the same rows as the Java SDK's JdbcBarrier, so they can share a table. It is safe for concurrent use.
type Barrier struct {
	DB      *sql.DB
	Dialect Dialect
}

// CreateTable creates the table althing_barriers, unless it exists.
func (b Barrier) CreateTable(ctx context.Context) error {
	if b.Dialect == MySQL {
		table := fmt.Sprintf(barrierTable, "MEDIUMBLOB", ", INDEX althing_barriers_created (created)")
		_, err := b.DB.ExecContext(ctx, table+" ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin")
		return err
	}
	if _, err := b.DB.ExecContext(ctx, fmt.Sprintf(barrierTable, "BYTEA", "")); err != nil {
		return err
	}
	_, err := b.DB.ExecContext(ctx, "CREATE INDEX IF NOT EXISTS althing_barriers_created ON althing_barriers (created)")
	return err
}

// Run calls work in a database transaction and commits, or rolls back if work returns an error.
//
// The work is skipped in three cases. A repeated call gets the first result or [Refusal]. An undo of work that was
// never done succeeds. Work that arrives after its undo is refused.
func (b Barrier) Run(ctx context.Context, call Call, work func(*sql.Tx) ([]byte, error)) ([]byte, error) {
	result, failure := b.transact(ctx, call, func(rows *barrierRows) ([]byte, error) {
		if call.IsUndo && !rows.enterUndo() {
			return nil, nil
		}
		if !call.IsUndo && !rows.enter() {
			return rows.earlierResult()
		}
		result, err := checkResult(work(rows.tx))
		if err == nil {
			rows.store(result)
		}
		return result, err
	})
	if call.IsUndo || !errors.As(failure, new(Refusal)) {
		return result, failure
	}
	// Record the refusal, because a delayed copy of the call could otherwise succeed.
	result, err := b.transact(ctx, call, func(rows *barrierRows) ([]byte, error) {
		if !rows.insert("FORWARD", "REFUSED") {
			failure = nil
			return rows.earlierResult()
		}
		rows.store([]byte(describe(failure)))
		return nil, nil
	})
	return result, cmp.Or(err, failure)
}

func (b Barrier) transact(ctx context.Context, call Call, body func(*barrierRows) ([]byte, error)) ([]byte, error) {
	tx, err := b.DB.BeginTx(ctx, nil)
	if err != nil {
		return nil, err
	}
	defer tx.Rollback()
	rows := &barrierRows{ctx: ctx, tx: tx, dialect: b.Dialect, call: call}
	result, err := body(rows)
	if err = cmp.Or(rows.err, err); err != nil {
		return nil, err
	}
	return result, tx.Commit()
}

// barrierRows are the rows of one step, within one database transaction.
type barrierRows struct {
	ctx     context.Context
	tx      *sql.Tx
	dialect Dialect
	call    Call
	// err is the first failure. After it, no statement runs, and the transaction is rolled back.
	err error
}

// run names the run of the saga's id in the row BEGAN: the last 8 digits of its start time, in base 36.
func (r *barrierRows) run() string {
	digits := strconv.FormatInt(r.call.BeganMillis, 36)
	return digits[max(0, len(digits)-8):]
}

// enter records the work, and reports whether it must run.
func (r *barrierRows) enter() bool {
	if !r.insert("FORWARD", "DONE") {
		return false
	}
	if r.call.BeganMillis != 0 && !r.insert("BEGAN", r.run()) {
		r.change("UPDATE althing_barriers SET outcome = ? WHERE direction = 'BEGAN'"+ofStep, r.run())
	}
	return r.err == nil
}

// enterUndo records the undo, blocks work that arrives later, and reports whether the undo must run.
func (r *barrierRows) enterUndo() bool {
	if !r.insert("BACKWARD", "DONE") {
		return false
	}
	r.insert("TRY", "CLOSED")
	r.insert("FORWARD", "CLOSED")
	if outcome, _ := r.read("FORWARD"); outcome != "DONE" {
		return false
	}
	if run, _ := r.read("BEGAN"); r.call.BeganMillis != 0 && run != "" && run != r.run() {
		// The work belongs to an earlier run of this id. It stays, so it must not count as undone.
		r.change("DELETE FROM althing_barriers WHERE (direction = 'BACKWARD' OR outcome = 'CLOSED')" + ofStep)
		return false
	}
	return r.err == nil
}

func (r *barrierRows) earlierResult() ([]byte, error) {
	outcome, result := r.read("FORWARD")
	undo, _ := r.read("BACKWARD")
	switch {
	case outcome == "":
		return nil, errors.New("althing: a row of althing_barriers was deleted meanwhile: call again")
	case outcome == "REFUSED":
		return nil, Refusal(result)
	case outcome == "CLOSED", undo == "DONE":
		return nil, Refusal("the call is late: this branch was undone before")
	}
	return result, nil
}

func (r *barrierRows) store(result []byte) {
	direction := "FORWARD"
	if r.call.IsUndo {
		direction = "BACKWARD"
	}
	if !r.change("UPDATE althing_barriers SET result = ? WHERE direction = ?"+ofStep, present(result), direction) {
		r.err = cmp.Or(r.err, errors.New("althing: the database has rolled back during the work: do not ignore errors"))
	}
}

// insert reports whether the row is new. It waits for another transaction that inserts the same row.
func (r *barrierRows) insert(direction, outcome string) bool {
	if r.dialect == MySQL {
		return r.change("INSERT IGNORE INTO "+barrierRow, direction, outcome)
	}
	return r.change("INSERT INTO "+barrierRow+" ON CONFLICT DO NOTHING", direction, outcome)
}

// read returns an empty outcome if the row does not exist.
func (r *barrierRows) read(direction string) (outcome string, result []byte) {
	if r.err != nil {
		return "", nil
	}
	query := "SELECT outcome, result FROM althing_barriers WHERE direction = ?" + ofStep
	if r.dialect == MySQL {
		// Without a lock, the query would not see rows that were committed after its transaction began.
		query += " LOCK IN SHARE MODE"
	}
	row := r.tx.QueryRowContext(r.ctx, r.withPlaceholders(query), direction, r.call.Saga, r.call.Step)
	if err := row.Scan(&outcome, &result); !errors.Is(err, sql.ErrNoRows) {
		r.err = err
	}
	return outcome, result
}

// change reports whether the statement has changed a row.
func (r *barrierRows) change(statement string, values ...any) bool {
	if r.err != nil {
		return false
	}
	var changed int64
	result, err := r.tx.ExecContext(r.ctx, r.withPlaceholders(statement), append(values, r.call.Saga, r.call.Step)...)
	if err == nil {
		changed, err = result.RowsAffected()
	}
	r.err = err
	return changed > 0
}

func (r *barrierRows) withPlaceholders(statement string) string {
	for number := 1; r.dialect == PostgreSQL && strings.Contains(statement, "?"); number++ {
		statement = strings.Replace(statement, "?", "$"+strconv.Itoa(number), 1)
	}
	return statement
}
