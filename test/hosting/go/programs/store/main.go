// A store of values over HTTP. It writes each value to a file, and passes it on to the server in PEER.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

func save(key string, value []byte) error {
	file, err := os.CreateTemp("/data", "draft")
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.Write(value); err != nil {
		return err
	}
	if os.Getenv("FSYNC") != "no" {
		if err := file.Sync(); err != nil {
			return err
		}
	}
	if err := os.Rename(file.Name(), "/data/"+key); err != nil || os.Getenv("FSYNC") == "no" {
		return err
	}
	folder, err := os.Open("/data")
	if err != nil {
		return err
	}
	defer folder.Close()
	return folder.Sync()
}

func main() {
	client := http.Client{Timeout: time.Second}
	http.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) { fmt.Fprintln(w, "ready") })
	http.HandleFunc("DELETE /{key}", func(http.ResponseWriter, *http.Request) { panic("not written yet") })
	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, _ := os.ReadFile("/data/" + r.PathValue("key"))
		w.Write(value)
	})
	http.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = save(r.PathValue("key"), value)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		if peer := os.Getenv("PEER"); peer != "" {
			time.Sleep(time.Duration(rand.Intn(20)) * time.Millisecond)
			request, _ := http.NewRequest("PUT", peer+r.URL.Path, strings.NewReader(string(value)))
			answer, err := client.Do(request)
			if err != nil {
				log.Print(err)
				return
			}
			answer.Body.Close()
			log.Print("peer: ", answer.Status)
		}
	})
	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	server := http.Server{Addr: ":8080"}
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatal(err)
		}
	}()
	<-stopped.Done()
	server.Shutdown(context.Background())
	fmt.Println("shut down")
}
