// A web application that writes numbered rows to PostgreSQL. The variables of libpq, such as PGHOST, name the database.
//
//	POST /rows/NUMBER   inserts the row, and answers 200 with $VERBUND_CLUSTER once the commit has succeeded
//	GET /ready          answers 200 if the database answers
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// How long a request may wait for the database.
const timeout = 10 * time.Second

func main() {
	pool, err := pgxpool.New(context.Background(), "pool_max_conns=16 connect_timeout=2")
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /rows/{number}", func(answer http.ResponseWriter, request *http.Request) {
		number, err := strconv.ParseInt(request.PathValue("number"), 10, 64)
		if err != nil {
			http.Error(answer, err.Error(), http.StatusBadRequest)
			return
		}
		// PostgreSQL reports success for a cancelled commit. pgx returns an error before it cancels, so such a row is
		// never acknowledged.
		limited, cancel := context.WithTimeout(request.Context(), timeout)
		defer cancel()
		_, err = pool.Exec(limited, "INSERT INTO rows (number) VALUES ($1)", number)
		reply(answer, err)
	})
	http.HandleFunc("GET /ready", func(answer http.ResponseWriter, request *http.Request) {
		reply(answer, pool.Ping(request.Context()))
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func reply(answer http.ResponseWriter, err error) {
	if err != nil {
		log.Print(err)
		http.Error(answer, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(answer, os.Getenv("VERBUND_CLUSTER"))
}
